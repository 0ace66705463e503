# A node knew of its freeze, but took the first batch of another peer for punctual.
cluster nodes=4 n=3 grace=4s max_clock_drift=500ms
tick 1s
cut n1 -> n2
suspend n2
tick 60s
resume n2
clock n2 offset=+0ms
heal
hold n1 -> n2
tick 300ms
put n1 a old
delete n4 a
tick 30s
stored n2 a
release n1 -> n2
tick 1s
get n4 a level=all
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n4 marks n2 down
 61000.000 ms  n2 learns that n3 does not hear it
 61000.000 ms  n2 learns that n4 does not hear it
 61100.200 ms  n1 hears n2, n3 hears n2, n4 hears n2
 61100.400 ms  n2 hears n3 n4
 61300.550 ms  n1 put a old: done (quorum, 2 of 3) after 0.550 ms
 61301.100 ms  n4 delete a: done (quorum, 2 of 3) after 0.550 ms
 63000.000 ms  n2 suspects n1, score 2.00
 64000.000 ms  n2 marks n1 down
 64100.200 ms  n1 learns that n2 does not hear it
n2 holds a: nothing
 91301.100 ms  n2 hears n1
 91301.300 ms  n1 hears n2
 92301.500 ms  n4 get a: nothing (all, 3 of 3) after 0.400 ms
