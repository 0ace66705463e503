# A copy that cannot be read may be one of two. It holds up a leave until that is forced.
cluster nodes=6 n=3 sloppy=on seed=2
tick 500ms
crash n2
crash n5
crash n6
tick 5s
put n1 apple red
disk n1 rot
get n1 apple
restart n2
restart n5
restart n6
tick 20s
get n1 apple level=all
leave n4
tick 20s
force_leave n4
tick 40s
status n1
status n3
---
     0.400 ms  all nodes hear each other
  2600.000 ms  n1 suspects n2, score 2.10
  2600.000 ms  n1 suspects n5, score 2.10
  2600.000 ms  n1 suspects n6, score 2.10
  2600.000 ms  n3 suspects n2, score 2.10
  2600.000 ms  n3 suspects n5, score 2.10
  2600.000 ms  n3 suspects n6, score 2.10
  2600.000 ms  n4 suspects n2, score 2.10
  2600.000 ms  n4 suspects n5, score 2.10
  2600.000 ms  n4 suspects n6, score 2.10
  3600.000 ms  n1 marks n2 down
  3600.000 ms  n1 marks n5 down
  3600.000 ms  n1 marks n6 down
  3600.000 ms  n3 marks n2 down
  3600.000 ms  n3 marks n5 down
  3600.000 ms  n3 marks n6 down
  3600.000 ms  n4 marks n2 down
  3600.000 ms  n4 marks n5 down
  3600.000 ms  n4 marks n6 down
  5500.550 ms  n1 put apple red: done (quorum, 2 of 3) after 0.550 ms
  5500.950 ms  n1 get apple: red (quorum, 2 of 3) after 0.400 ms
  5501.350 ms  n2 hears n1 n3 n4 n5 n6, n5 hears n1 n2 n3 n4 n6, n6 hears n1 n2 n3 n4 n5
  5501.550 ms  n1 hears n2 n5 n6, n3 hears n2 n5 n6, n4 hears n2 n5 n6
 25501.350 ms  n1 get apple: red (all, 3 of 3) after 0.400 ms
 25502.450 ms  n1 lives in epoch 2
 25502.650 ms  n2 lives in epoch 2
 25502.650 ms  n3 lives in epoch 2
 25502.650 ms  n4 lives in epoch 2
 25502.650 ms  n5 lives in epoch 2
 25502.650 ms  n6 lives in epoch 2
 28002.000 ms  n1 has read its data from the other owners
 28002.000 ms  n3 has read its data from the other owners
 28002.200 ms  n2 has read its data from the other owners
 28002.200 ms  n5 has read its data from the other owners
 28002.200 ms  n6 has read its data from the other owners
 45502.450 ms  n1 lives in epoch 3
 45502.650 ms  n2 lives in epoch 3
 45502.650 ms  n3 lives in epoch 3
 45502.650 ms  n4 lives in epoch 3
 45502.650 ms  n5 lives in epoch 3
 45502.650 ms  n6 lives in epoch 3
 48002.000 ms  n1 has read its data from the other owners
 48002.000 ms  n3 has read its data from the other owners
 48002.200 ms  n2 has read its data from the other owners
 48002.200 ms  n5 has read its data from the other owners
 48002.200 ms  n6 has read its data from the other owners
 48201.100 ms  n1 lives in epoch 4
 48201.300 ms  n2 lives in epoch 4
 48201.300 ms  n3 lives in epoch 4
 48201.300 ms  n5 lives in epoch 4
 48201.300 ms  n6 lives in epoch 4
 48300.400 ms  n4 lives in epoch 4
 50300.000 ms  n4 suspects n1, score 2.10
 50300.000 ms  n4 suspects n2, score 2.10
 50300.000 ms  n4 suspects n3, score 2.10
 50300.000 ms  n4 suspects n5, score 2.10
 50300.000 ms  n4 suspects n6, score 2.10
 51300.000 ms  n4 marks n1 down
 51300.000 ms  n4 marks n2 down
 51300.000 ms  n4 marks n3 down
 51300.000 ms  n4 marks n5 down
 51300.000 ms  n4 marks n6 down
n1 runs, ready, epoch 4; sees n2 up, n3 up, n5 up, n6 up
n1 counts hedges 1, hints 3, hints done 3, writes saved for owners that were down 1, late answers 12, refused for the storage 1
n3 runs, ready, epoch 4; sees n1 up, n2 up, n5 up, n6 up
n3 counts read repairs 1, repair merges 3, writes saved for owners that were down 1, copies handed back 1
