# A stand-in takes the place of the owner that created a version. That is no new version.
cluster nodes=5 n=3 conflict=vector_clock handoff=neighbour
tick 3s
cut n2 -> n5
cut n1 -> n5
hold n4 -> n1
put n1 k2 v timeout=20s &
tick 100ms
get n2 k2 level=quorum as=a
delete n4 k2 context=a level=all
get n4 k2 level=all
crash n2
tick 5s
release n4 -> n1
heal
tick 5s
restart n2
tick 10s
get n4 k2 level=all
---
     0.400 ms  all nodes hear each other
  3100.400 ms  n2 get k2: v (quorum, 2 of 3) after 0.400 ms
  3100.950 ms  n4 delete k2: done (all, 3 of 3) after 0.550 ms
  3101.350 ms  n4 get k2: nothing (all, 3 of 3) after 0.400 ms
  5100.000 ms  n1 suspects n4, score 2.10
  5100.000 ms  n5 suspects n1, score 2.10
  5100.000 ms  n5 suspects n2, score 2.10
  5200.000 ms  n1 suspects n2, score 2.10
  5200.000 ms  n3 suspects n2, score 2.10
  5200.000 ms  n4 suspects n2, score 2.10
  6100.000 ms  n1 marks n4 down
  6100.000 ms  n5 marks n1 down
  6100.000 ms  n5 marks n2 down
  6200.000 ms  n1 marks n2 down
  6200.000 ms  n3 marks n2 down
  6200.000 ms  n4 marks n2 down
  6200.200 ms  n4 learns that n1 does not hear it
  6200.200 ms  n1 learns that n5 does not hear it
  8101.350 ms  n1 hears n4
  8101.550 ms  n4 hears n1
  8200.200 ms  n5 hears n1
  8200.400 ms  n1 hears n5
  8220.400 ms  n1 put k2 v: done (quorum, 2 of 3) after 5220.400 ms
 13101.750 ms  n2 hears n1 n3 n4 n5
 13101.950 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2
 23101.750 ms  n4 get k2: nothing (all, 3 of 3) after 0.400 ms
