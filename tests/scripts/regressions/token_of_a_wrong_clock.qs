# n1's clock is two days ahead when it writes. The version that a reader was shown was refused when
# it was given back.
cluster nodes=3 n=3 clock_check=off conflict=vector_clock handoff=none
tick 10ms
clock n1 offset=+2880min
put n1 k old
clock n1 offset=0ms
tick 5s
get n2 k level=all as=seen
put n2 k new context=seen
---
     0.400 ms  all nodes hear each other
    10.200 ms  n2 ignores n1, whose clock is 172799999 ms ahead
    10.200 ms  n3 ignores n1, whose clock is 172799999 ms ahead
  2015.000 ms  n1 put k old: unknown after 2005.000 ms: timed out: 1 of 2 replicas answered
  2100.000 ms  n1 suspects n2, score 2.10
  2100.000 ms  n1 suspects n3, score 2.10
  2100.000 ms  n2 suspects n1, score 2.10
  2100.000 ms  n3 suspects n1, score 2.10
  2100.200 ms  n2 hears n1, n3 hears n1
  2200.200 ms  n1 hears n2 n3
  7015.950 ms  n2 get k: old (all, 3 of 3) after 0.950 ms
  7016.500 ms  n2 put k new: done (quorum, 2 of 3) after 0.550 ms
