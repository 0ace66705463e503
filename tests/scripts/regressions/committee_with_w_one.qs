# W = 1 is for data. n3 votes on epochs again once it has read a majority, so force ends the change.
cluster nodes=4 n=3 seed=1 w=one
tick 500ms
put n1 apple red level=all
crash n4
tick 5s
leave n4
tick 100ms
crash n3
restart n3 empty
tick 40s
get n1 apple
force_leave n4
tick 40s
get n1 apple level=all
status n3
---
     0.400 ms  all nodes hear each other
   500.550 ms  n1 put apple red: done (all, 3 of 3) after 0.550 ms
  2600.000 ms  n1 suspects n4, score 2.10
  2600.000 ms  n2 suspects n4, score 2.10
  2600.000 ms  n3 suspects n4, score 2.10
  3600.000 ms  n1 marks n4 down
  3600.000 ms  n2 marks n4 down
  3600.000 ms  n3 marks n4 down
  5501.650 ms  n1 lives in epoch 2
  5501.850 ms  n2 lives in epoch 2
  5501.850 ms  n3 lives in epoch 2
  5600.950 ms  n3 lives in epoch 2
  5600.950 ms  n3 hears n1 n2
  5601.150 ms  n1 hears n3, n2 hears n3
  6600.550 ms  n3 marks n4 down
 45600.950 ms  n1 get apple: red (quorum, 2 of 3) after 0.400 ms
 45602.050 ms  n1 lives in epoch 3
 45602.250 ms  n2 lives in epoch 3
 45602.250 ms  n3 lives in epoch 3
 48100.800 ms  n1 has read its data from the other owners
 48100.800 ms  n2 has read its data from the other owners
 48600.200 ms  n3 has read its data from the other owners
 48701.100 ms  n1 lives in epoch 4
 48701.300 ms  n2 lives in epoch 4
 48701.300 ms  n3 lives in epoch 4
 85601.350 ms  n1 get apple: red (all, 3 of 3) after 0.400 ms
n3 runs, ready, epoch 4; sees n1 up, n2 up
