# n4 keeps copies for n3, which is dead. Both leave, and the change ends.
cluster nodes=5 n=3 handoff=neighbour
tick 1s
crash n3
tick 5s
put n2 k1 red
put n2 k2 red
put n2 k3 red
put n2 k4 red
put n2 k5 red
put n2 k6 red
put n2 k7 red
put n2 k8 red
put n2 k9 red
put n2 k10 red
put n2 k11 red
put n2 k12 red
leave n3 n4 via=n2
tick 40s
status n2
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  3100.000 ms  n5 suspects n3, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n3 down
  4100.000 ms  n4 marks n3 down
  4100.000 ms  n5 marks n3 down
  6000.550 ms  n2 put k1 red: done (quorum, 2 of 3) after 0.550 ms
  6001.100 ms  n2 put k2 red: done (quorum, 2 of 3) after 0.550 ms
  6001.650 ms  n2 put k3 red: done (quorum, 2 of 3) after 0.550 ms
  6002.200 ms  n2 put k4 red: done (quorum, 2 of 3) after 0.550 ms
  6002.750 ms  n2 put k5 red: done (quorum, 2 of 3) after 0.550 ms
  6003.300 ms  n2 put k6 red: done (quorum, 2 of 3) after 0.550 ms
  6003.850 ms  n2 put k7 red: done (quorum, 2 of 3) after 0.550 ms
  6004.400 ms  n2 put k8 red: done (quorum, 2 of 3) after 0.550 ms
  6004.950 ms  n2 put k9 red: done (quorum, 2 of 3) after 0.550 ms
  6005.500 ms  n2 put k10 red: done (quorum, 2 of 3) after 0.550 ms
  6006.050 ms  n2 put k11 red: done (quorum, 2 of 3) after 0.550 ms
  6006.600 ms  n2 put k12 red: done (quorum, 2 of 3) after 0.550 ms
  6007.700 ms  n2 lives in epoch 2
  6007.900 ms  n1 lives in epoch 2
  6007.900 ms  n4 lives in epoch 2
  6007.900 ms  n5 lives in epoch 2
  9200.400 ms  n5 has read its data from the other owners
  9200.800 ms  n1 has read its data from the other owners
  9200.800 ms  n2 has read its data from the other owners
  9401.100 ms  n1 lives in epoch 3
  9401.300 ms  n2 lives in epoch 3
  9401.300 ms  n5 lives in epoch 3
  9500.400 ms  n4 lives in epoch 3
 11500.000 ms  n4 suspects n1, score 2.10
 11500.000 ms  n4 suspects n2, score 2.10
 11500.000 ms  n4 suspects n5, score 2.10
 12500.000 ms  n4 marks n1 down
 12500.000 ms  n4 marks n2 down
 12500.000 ms  n4 marks n5 down
n2 runs, ready, epoch 3; sees n1 up, n5 up
n2 counts hints 5, hints done 5, late answers 2
