# Nodes were frozen together, and only their wall clocks showed it. A late write counted as punctual.
cluster nodes=4 n=3 grace=4s max_clock_drift=500ms
tick 1s
cut n1 -> n2
suspend n2
suspend n3
suspend n4
tick 60s
resume n2
resume n3
resume n4
clock n2 offset=+0ms
clock n3 offset=+0ms
clock n4 offset=+0ms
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
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n4, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n4 down
 61000.000 ms  n3 learns that n1 does not hear it
 61000.000 ms  n4 learns that n1 does not hear it
 61100.200 ms  n1 hears n2 n3 n4
 61100.400 ms  n3 hears n1, n4 hears n1
 61300.550 ms  n1 put a old: done (quorum, 2 of 3) after 0.550 ms
 61301.100 ms  n4 delete a: done (quorum, 2 of 3) after 0.550 ms
 63000.000 ms  n2 suspects n1, score 2.00
 64000.000 ms  n2 marks n1 down
 64100.200 ms  n1 learns that n2 does not hear it
n2 holds a: nothing
 91301.100 ms  n2 hears n1
 91301.300 ms  n1 hears n2
 92301.500 ms  n4 get a: nothing (all, 3 of 3) after 0.400 ms
