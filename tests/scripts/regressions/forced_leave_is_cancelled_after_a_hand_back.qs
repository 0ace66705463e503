# The stand-ins gave their copies to the next owners alone, who removed them after the cancel.
cluster nodes=7 n=2 sloppy=on
tick 1s
crash n4
crash n7
tick 6s
put n1 k precious
tick 1s
force_leave n4 n7 n5 n6
tick 1500ms
cancel
tick 10s
restart n4
restart n7
tick 20s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n1 suspects n7, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n2 suspects n7, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n3 suspects n7, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  3100.000 ms  n5 suspects n7, score 2.10
  3100.000 ms  n6 suspects n4, score 2.10
  3100.000 ms  n6 suspects n7, score 2.10
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n1 marks n7 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n2 marks n7 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n3 marks n7 down
  4100.000 ms  n5 marks n4 down
  4100.000 ms  n5 marks n7 down
  4100.000 ms  n6 marks n4 down
  4100.000 ms  n6 marks n7 down
  7000.550 ms  n1 put k precious: done (quorum, 2 of 2) after 0.550 ms
  8001.650 ms  n1 lives in epoch 2
  8001.850 ms  n2 lives in epoch 2
  8001.850 ms  n3 lives in epoch 2
  8001.850 ms  n5 lives in epoch 2
  8001.850 ms  n6 lives in epoch 2
  9501.650 ms  n1 lives in epoch 3
  9501.850 ms  n2 lives in epoch 3
  9501.850 ms  n3 lives in epoch 3
  9501.850 ms  n5 lives in epoch 3
  9501.850 ms  n6 lives in epoch 3
 19500.950 ms  n4 lives in epoch 3
 19500.950 ms  n4 hears n1 n2 n3 n5 n6 n7
 19500.950 ms  n7 lives in epoch 3
 19500.950 ms  n7 hears n1 n2 n3 n4 n5 n6
 19501.150 ms  n1 hears n4 n7, n2 hears n4 n7, n3 hears n4 n7, n5 hears n4 n7, n6 hears n4 n7
 39500.950 ms  n1 get k: precious (all, 2 of 2) after 0.400 ms
