# The only owner of a value is a day ahead for several graces, and knows it. The value stays.
cluster nodes=3 n=1 grace=5s
tick 2s
put n1 k v ttl=720min
clock n1 offset=+1440min
tick 2s
put n1 k x
tick 30s
clock n1 offset=+0ms
tick 15s
get n1 k
---
     0.400 ms  all nodes hear each other
  2000.150 ms  n1 put k v: done (quorum, 1 of 1) after 0.150 ms
  2000.400 ms  n2 ignores n1, whose clock is 86399999 ms ahead
  2000.400 ms  n3 ignores n1, whose clock is 86399999 ms ahead
  4000.150 ms  n1 put k x: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
  4000.200 ms  n2 ignores n1, whose clock is 86399999 ms ahead
  4000.200 ms  n3 ignores n1, whose clock is 86399999 ms ahead
  4100.000 ms  n1 suspects n2, score 2.10
  4100.000 ms  n1 suspects n3, score 2.10
  4100.000 ms  n2 suspects n1, score 2.10
  4100.000 ms  n3 suspects n1, score 2.10
  5100.000 ms  n1 marks n2 down
  5100.000 ms  n1 marks n3 down
  5100.000 ms  n2 marks n1 down
  5100.000 ms  n3 marks n1 down
 34000.200 ms  n2 ignores n1, whose clock is 86399999 ms ahead
 34000.200 ms  n3 ignores n1, whose clock is 86399999 ms ahead
 34200.200 ms  n2 learns that n1 does not hear it
 34200.200 ms  n3 learns that n1 does not hear it
 34200.200 ms  n1 hears n2 n3
 34200.400 ms  n2 hears n1, n3 hears n1
 49000.150 ms  n1 get k: v (quorum, 1 of 1) after 0.000 ms
