# n4 has the last copy of k2, and is healthy. A short cut must not make the others give it up.
cluster nodes=5 n=3
tick 1s
owners k2
crash n2
tick 4s
put n5 k2 acked
crash n5
restart n2
tick 4s
force_leave n4 n5
tick 100ms
cut n1 -> n4
cut n3 -> n4
tick 4s
heal
tick 30s
get n1 k2 level=all
---
     0.400 ms  all nodes hear each other
k2 belongs to n2, n4, n5
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n5 marks n2 down
  5000.550 ms  n5 put k2 acked: done (quorum, 2 of 3) after 0.550 ms
  5000.950 ms  n2 hears n1 n3 n4
  5001.150 ms  n1 hears n2, n3 hears n2, n4 hears n2
  6000.550 ms  n2 marks n5 down
  7100.000 ms  n1 suspects n5, score 2.10
  7100.000 ms  n3 suspects n5, score 2.10
  7100.000 ms  n4 suspects n5, score 2.10
  8100.000 ms  n1 marks n5 down
  8100.000 ms  n3 marks n5 down
  8100.000 ms  n4 marks n5 down
  9001.650 ms  n1 lives in epoch 2
  9001.850 ms  n2 lives in epoch 2
  9001.850 ms  n3 lives in epoch 2
  9001.850 ms  n4 lives in epoch 2
 11200.000 ms  n4 suspects n1, score 2.10
 11200.000 ms  n4 suspects n3, score 2.10
 11501.400 ms  n2 has read its data from the other owners
 12200.000 ms  n4 marks n1 down
 12200.000 ms  n4 marks n3 down
 12300.200 ms  n1 learns that n4 does not hear it
 12300.200 ms  n3 learns that n4 does not hear it
 13200.200 ms  n4 hears n1 n3
 13200.400 ms  n1 hears n4, n3 hears n4
 14000.850 ms  n1 has read its data from the other owners
 14000.850 ms  n3 has read its data from the other owners
 14201.100 ms  n1 lives in epoch 3
 14201.300 ms  n2 lives in epoch 3
 14201.300 ms  n3 lives in epoch 3
 14300.400 ms  n4 lives in epoch 3
 16300.000 ms  n4 suspects n1, score 2.10
 16300.000 ms  n4 suspects n2, score 2.10
 16300.000 ms  n4 suspects n3, score 2.10
 17300.000 ms  n4 marks n1 down
 17300.000 ms  n4 marks n2 down
 17300.000 ms  n4 marks n3 down
 43101.500 ms  n1 get k2: acked (all, 3 of 3) after 0.950 ms
