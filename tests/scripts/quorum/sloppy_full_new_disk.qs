# n2 has an empty disk that takes nothing. It can leave.
cluster nodes=6 n=3 seed=1 sloppy=on
tick 500ms
put n1 apple red level=all
crash n2
restart n2 empty
disk n2 full
tick 10s
leave n2
tick 10min
status n1
status n2
---
     0.400 ms  all nodes hear each other
   500.550 ms  n1 put apple red: done (all, 3 of 3) after 0.550 ms
   500.750 ms  n1 learns that n2 does not hear it
   500.750 ms  n3 learns that n2 does not hear it
   500.750 ms  n4 learns that n2 does not hear it
   500.750 ms  n5 learns that n2 does not hear it
   500.750 ms  n6 learns that n2 does not hear it
   600.200 ms  n2 hears n1 n3 n4 n5 n6
   600.400 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2, n6 hears n2
 10501.650 ms  n1 lives in epoch 2
 10501.850 ms  n2 lives in epoch 2
 10501.850 ms  n3 lives in epoch 2
 10501.850 ms  n4 lives in epoch 2
 10501.850 ms  n5 lives in epoch 2
 10501.850 ms  n6 lives in epoch 2
 13002.000 ms  n1 has read its data from the other owners
 13002.000 ms  n5 has read its data from the other owners
 13002.000 ms  n6 has read its data from the other owners
 13002.000 ms  n4 has read its data from the other owners
 13002.450 ms  n3 has read its data from the other owners
 13201.100 ms  n1 lives in epoch 3
 13201.300 ms  n3 lives in epoch 3
 13201.300 ms  n4 lives in epoch 3
 13201.300 ms  n5 lives in epoch 3
 13201.300 ms  n6 lives in epoch 3
 13300.950 ms  n2 lives in epoch 3
 15200.550 ms  n2 suspects n1, score 2.00
 15200.550 ms  n2 suspects n3, score 2.00
 15200.550 ms  n2 suspects n4, score 2.00
 15200.550 ms  n2 suspects n5, score 2.00
 15200.550 ms  n2 suspects n6, score 2.00
 16200.550 ms  n2 marks n1 down
 16200.550 ms  n2 marks n3 down
 16200.550 ms  n2 marks n4 down
 16200.550 ms  n2 marks n5 down
 16200.550 ms  n2 marks n6 down
n1 runs, ready, epoch 3; sees n3 up, n4 up, n5 up, n6 up
n1 counts late answers 4
n2 runs, not ready, epoch 3; sees n1 down, n3 down, n4 down, n5 down, n6 down
n2 counts refused for the storage 4
