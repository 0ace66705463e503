# The others restart while n9 is dead. Its watchers have never heard it then, and still report it.
cluster nodes=9 n=3 seed=1 heartbeat_peers=4
tick 1s
crash n9
tick 5s
crash n1
restart n1
tick 500ms
crash n2
restart n2
tick 500ms
crash n3
restart n3
tick 500ms
crash n4
restart n4
tick 500ms
crash n5
restart n5
tick 500ms
crash n6
restart n6
tick 500ms
crash n7
restart n7
tick 500ms
crash n8
restart n8
tick 500ms
tick 5s
expect n1 sees n9 down
expect n2 sees n9 down
expect n3 sees n9 down
expect n4 sees n9 down
expect n5 sees n9 down
expect n6 sees n9 down
expect n7 sees n9 down
expect n8 sees n9 down
leave n9
tick 3min
status n1
---
     0.400 ms  n1 hears n2 n3 n7, n2 hears n1 n4 n8 n9, n3 hears n1 n6, n4 hears n2 n8 n9, n5 hears n7 n8, n6 hears n3 n7 n9, n7 hears n1 n5 n6, n8 hears n2 n4 n5, n9 hears n2 n4 n6
   200.000 ms  n1 hears n4 n6 n8 n9, n2 hears n3 n5 n6 n7, n3 hears n2 n4 n7 n8 n9, n4 hears n1 n3 n5 n6 n7, n5 hears n2 n4 n6 n9, n6 hears n1 n2 n4 n5, n7 hears n2 n3 n4 n8 n9, n8 hears n1 n3 n7 n9, n9 hears n1 n3 n5 n7 n8
   300.000 ms  n1 hears n5, n3 hears n5, n5 hears n1 n3, n6 hears n8, n8 hears n6
  3100.000 ms  n2 suspects n9, score 2.10
  3100.000 ms  n4 suspects n9, score 2.10
  3100.000 ms  n6 suspects n9, score 2.10
  4100.000 ms  n2 marks n9 down
  4100.000 ms  n4 marks n9 down
  4100.000 ms  n6 marks n9 down
  4200.000 ms  n3 marks n9 down
  4200.000 ms  n5 marks n9 down
  4200.000 ms  n7 marks n9 down
  4200.000 ms  n8 marks n9 down
  4300.000 ms  n1 marks n9 down
  6000.400 ms  n1 hears n2 n3 n7, n2 hears n1, n3 hears n1, n7 hears n1
  6200.000 ms  n1 hears n4 n5 n6 n8
  6200.000 ms  n1 marks n9 down
  6500.400 ms  n1 hears n2, n2 hears n1 n4 n8, n4 hears n2, n8 hears n2
  6600.000 ms  n2 hears n3 n5 n6 n7
  7000.400 ms  n1 hears n3, n3 hears n1 n6, n6 hears n3
  7100.000 ms  n3 hears n2 n4 n5 n7 n8
  7100.000 ms  n3 marks n9 down
  7500.000 ms  n2 marks n9 down
  7500.400 ms  n2 hears n4, n4 hears n2 n8, n8 hears n4
  7600.000 ms  n4 hears n1 n3 n5 n6 n7
  8000.400 ms  n5 hears n7 n8, n7 hears n5, n8 hears n5
  8100.000 ms  n5 hears n1 n2 n3 n4 n6
  8100.000 ms  n5 marks n9 down
  8500.000 ms  n4 marks n9 down
  8500.400 ms  n3 hears n6, n6 hears n3 n7, n7 hears n6
  8600.000 ms  n6 hears n1 n2 n4 n5 n8
  9000.400 ms  n1 hears n7, n5 hears n7, n6 hears n7, n7 hears n1 n5 n6
  9200.000 ms  n7 hears n2 n3 n4 n8
  9200.000 ms  n7 marks n9 down
  9500.000 ms  n6 marks n9 down
  9500.400 ms  n2 hears n8, n4 hears n8, n5 hears n8, n8 hears n2 n4 n5
  9600.000 ms  n8 hears n1 n3 n6 n7
  9600.000 ms  n8 marks n9 down
 15001.100 ms  n1 lives in epoch 2
 15001.300 ms  n2 lives in epoch 2
 15001.300 ms  n3 lives in epoch 2
 15001.300 ms  n4 lives in epoch 2
 15001.300 ms  n5 lives in epoch 2
 15001.300 ms  n6 lives in epoch 2
 15001.300 ms  n7 lives in epoch 2
 15001.300 ms  n8 lives in epoch 2
 17501.200 ms  n8 has read its data from the other owners
 17502.000 ms  n1 has read its data from the other owners
 17502.000 ms  n3 has read its data from the other owners
 17502.000 ms  n7 has read its data from the other owners
 17502.000 ms  n4 has read its data from the other owners
 17502.000 ms  n6 has read its data from the other owners
 17502.000 ms  n5 has read its data from the other owners
 17502.400 ms  n2 has read its data from the other owners
 17701.100 ms  n1 lives in epoch 3
 17701.300 ms  n2 lives in epoch 3
 17701.300 ms  n3 lives in epoch 3
 17701.300 ms  n4 lives in epoch 3
 17701.300 ms  n5 lives in epoch 3
 17701.300 ms  n6 lives in epoch 3
 17701.300 ms  n7 lives in epoch 3
 17701.300 ms  n8 lives in epoch 3
n1 runs, ready, epoch 3; sees n2 up, n3 up, n4 up, n5 up, n6 up, n7 up, n8 up
n1 counts late answers 12
