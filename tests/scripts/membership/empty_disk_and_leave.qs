# n6 has lost its disk, and n5 is about to leave. n6 does not say that there is nothing.
cluster nodes=7 n=3 seed=1 gossip=4s
tick 500ms
crash n2
tick 4s
put n5 apple red
crash n5
crash n6
restart n2
restart n6 empty
tick 1s
tick 3s
leave n5
tick 3s
status n6
cancel
tick 500ms
get n2 apple
---
     0.400 ms  all nodes hear each other
  2600.000 ms  n1 suspects n2, score 2.10
  2600.000 ms  n3 suspects n2, score 2.10
  2600.000 ms  n4 suspects n2, score 2.10
  2600.000 ms  n5 suspects n2, score 2.10
  2600.000 ms  n6 suspects n2, score 2.10
  2600.000 ms  n7 suspects n2, score 2.10
  3600.000 ms  n1 marks n2 down
  3600.000 ms  n3 marks n2 down
  3600.000 ms  n4 marks n2 down
  3600.000 ms  n5 marks n2 down
  3600.000 ms  n6 marks n2 down
  3600.000 ms  n7 marks n2 down
  4500.550 ms  n5 put apple red: done (quorum, 2 of 3) after 0.550 ms
  4500.950 ms  n2 hears n1 n3 n4 n6 n7, n6 hears n1 n2 n3 n4 n7
  4501.150 ms  n1 hears n2 n6, n3 hears n2 n6, n4 hears n2 n6, n7 hears n2 n6
  5500.550 ms  n2 marks n5 down
  5500.550 ms  n6 marks n5 down
  6600.000 ms  n1 suspects n5, score 2.10
  6600.000 ms  n3 suspects n5, score 2.10
  6600.000 ms  n4 suspects n5, score 2.10
  6600.000 ms  n7 suspects n5, score 2.10
  7600.000 ms  n1 marks n5 down
  7600.000 ms  n3 marks n5 down
  7600.000 ms  n4 marks n5 down
  7600.000 ms  n7 marks n5 down
  8501.650 ms  n1 lives in epoch 2
  8501.850 ms  n2 lives in epoch 2
  8501.850 ms  n3 lives in epoch 2
  8501.850 ms  n4 lives in epoch 2
  8501.850 ms  n6 lives in epoch 2
  8501.850 ms  n7 lives in epoch 2
n6 runs, not ready, epoch 2; sees n1 up, n2 up, n3 up, n4 up, n5 down, n7 up
 11501.650 ms  n1 lives in epoch 3
 11501.850 ms  n2 lives in epoch 3
 11501.850 ms  n3 lives in epoch 3
 11501.850 ms  n4 lives in epoch 3
 11501.850 ms  n6 lives in epoch 3
 11501.850 ms  n7 lives in epoch 3
 12000.950 ms  n2 get apple: not done after 0.400 ms: too many replicas refused: 1 of 2 answered; n6: this replica has an empty disk and reads its data from the others, which must run
