# The first bound of a peer's clock rested on what that peer had heard before a freeze.
cluster nodes=4 n=3 grace=4s max_clock_drift=500ms
tick 1s
crash n1
restart n1
hold n1 -> n2
tick 1ms
cut n2 -> n1
suspend n2
tick 60s
resume n2
clock n2 offset=+0ms
heal
tick 300ms
put n1 a old
delete n4 a
tick 25s
release n1 -> n2
tick 1s
get n4 a level=all
---
     0.400 ms  all nodes hear each other
  1000.400 ms  n1 hears n2 n3 n4, n3 hears n1, n4 hears n1
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n1 suspects n2, score 2.10
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n1 marks n2 down
 61001.000 ms  n2 learns that n3 does not hear it
 61001.000 ms  n2 learns that n4 does not hear it
 61100.200 ms  n1 hears n2, n3 hears n2, n4 hears n2
 61100.400 ms  n2 hears n3 n4
 61301.550 ms  n1 put a old: done (quorum, 2 of 3) after 0.550 ms
 61302.100 ms  n4 delete a: done (quorum, 2 of 3) after 0.550 ms
 64100.000 ms  n2 marks n1 down
 64200.200 ms  n1 learns that n2 does not hear it
 86302.100 ms  n2 hears n1
 86302.100 ms  n2 learns that n1 does not hear it
 86302.100 ms  n2 hears n1
 86302.300 ms  n1 hears n2
 87302.500 ms  n4 get a: nothing (all, 3 of 3) after 0.400 ms
