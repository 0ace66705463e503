# The disk of n1 is full, so its copy stays. It hands it back once, and can leave.
cluster nodes=6 n=3 seed=1 sloppy=on
tick 500ms
crash n2
crash n5
crash n6
tick 4s
put n1 apple red
disk n1 full
put n1 apple blue
restart n2
restart n5
restart n6
tick 60s
status n1
leave n1
tick 60min
status n1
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
  4500.550 ms  n1 put apple red: done (quorum, 2 of 3) after 0.550 ms
  4501.100 ms  n1 put apple blue: done (quorum, 2 of 3) after 0.550 ms
  4501.500 ms  n2 hears n1 n3 n4 n5 n6, n5 hears n1 n2 n3 n4 n6, n6 hears n1 n2 n3 n4 n5
  4501.700 ms  n1 hears n2 n5 n6, n3 hears n2 n5 n6, n4 hears n2 n5 n6
n1 runs, not ready, epoch 1; sees n2 up, n3 up, n4 up, n5 up, n6 up
n1 counts read repairs 1, repair merges 3, hints 6, writes saved for owners that were down 2, refused for the storage 8
 64502.200 ms  n2 lives in epoch 2
 64502.400 ms  n1 lives in epoch 2
 64502.400 ms  n3 lives in epoch 2
 64502.400 ms  n4 lives in epoch 2
 64502.400 ms  n5 lives in epoch 2
 64502.400 ms  n6 lives in epoch 2
 67002.000 ms  n3 has read its data from the other owners
 67002.000 ms  n4 has read its data from the other owners
 67002.200 ms  n2 has read its data from the other owners
 67002.200 ms  n5 has read its data from the other owners
 67002.200 ms  n6 has read its data from the other owners
 67201.100 ms  n1 lives in epoch 3
 67201.300 ms  n2 lives in epoch 3
 67201.300 ms  n3 lives in epoch 3
 67201.300 ms  n4 lives in epoch 3
 67201.300 ms  n5 lives in epoch 3
 67201.300 ms  n6 lives in epoch 3
 69300.000 ms  n1 suspects n2, score 2.10
 69300.000 ms  n1 suspects n3, score 2.10
 69300.000 ms  n1 suspects n4, score 2.10
 69300.000 ms  n1 suspects n5, score 2.10
 69300.000 ms  n1 suspects n6, score 2.10
 70300.000 ms  n1 marks n2 down
 70300.000 ms  n1 marks n3 down
 70300.000 ms  n1 marks n4 down
 70300.000 ms  n1 marks n5 down
 70300.000 ms  n1 marks n6 down
670300.000 ms  n1 counts n2 as failed
670300.000 ms  n1 counts n3 as failed
670300.000 ms  n1 counts n4 as failed
670300.000 ms  n1 counts n5 as failed
670300.000 ms  n1 counts n6 as failed
n1 runs, not ready, epoch 3; sees n2 failed, n3 failed, n4 failed, n5 failed, n6 failed
n1 counts read repairs 1, repair merges 3, hints 6, writes saved for owners that were down 2, late answers 2, refused for the storage 12
