# n4 keeps copies for n3, one of two owners. Both leave, and the change ends.
cluster nodes=5 n=2 handoff=neighbour
tick 1s
crash n3
tick 5s
put n2 k1 red level=one
put n2 k2 red level=one
put n2 k3 red level=one
put n2 k4 red level=one
put n2 k5 red level=one
put n2 k6 red level=one
put n2 k7 red level=one
put n2 k8 red level=one
put n2 k9 red level=one
put n2 k10 red level=one
put n2 k11 red level=one
put n2 k12 red level=one
put n2 k13 red level=one
put n2 k14 red level=one
put n2 k15 red level=one
put n2 k16 red level=one
put n2 k17 red level=one
put n2 k18 red level=one
put n2 k19 red level=one
put n2 k20 red level=one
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
  6000.550 ms  n2 put k1 red: done (one, 1 of 2) after 0.550 ms
  6000.850 ms  n2 put k2 red: done (one, 1 of 2) after 0.300 ms
  6001.400 ms  n2 put k3 red: done (one, 1 of 2) after 0.550 ms
  6001.950 ms  n2 put k4 red: done (one, 1 of 2) after 0.550 ms
  6002.100 ms  n2 put k5 red: done (one, 1 of 2) after 0.150 ms
  6002.650 ms  n2 put k6 red: done (one, 1 of 2) after 0.550 ms
  6002.800 ms  n2 put k7 red: done (one, 1 of 2) after 0.150 ms
  6002.950 ms  n2 put k8 red: done (one, 1 of 2) after 0.150 ms
  6003.500 ms  n2 put k9 red: done (one, 1 of 2) after 0.550 ms
  6004.050 ms  n2 put k10 red: done (one, 1 of 2) after 0.550 ms
  6004.600 ms  n2 put k11 red: done (one, 1 of 2) after 0.550 ms
  6004.900 ms  n2 put k12 red: done (one, 1 of 2) after 0.300 ms
  6005.450 ms  n2 put k13 red: done (one, 1 of 2) after 0.550 ms
  6005.600 ms  n2 put k14 red: done (one, 1 of 2) after 0.150 ms
  6006.150 ms  n2 put k15 red: done (one, 1 of 2) after 0.550 ms
  6006.700 ms  n2 put k16 red: done (one, 1 of 2) after 0.550 ms
  6007.250 ms  n2 put k17 red: done (one, 1 of 2) after 0.550 ms
  6007.800 ms  n2 put k18 red: done (one, 1 of 2) after 0.550 ms
  6008.100 ms  n2 put k19 red: done (one, 1 of 2) after 0.300 ms
  6008.250 ms  n2 put k20 red: done (one, 1 of 2) after 0.150 ms
  6009.350 ms  n2 lives in epoch 2
  6009.550 ms  n1 lives in epoch 2
  6009.550 ms  n4 lives in epoch 2
  6009.550 ms  n5 lives in epoch 2
  9200.400 ms  n5 has read its data from the other owners
  9200.800 ms  n1 has read its data from the other owners
  9201.250 ms  n2 has read its data from the other owners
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
n2 counts read repairs 3, repair merges 4, hints 8, hints done 8, writes saved for owners that were down 3, copies handed back 3, late answers 2
