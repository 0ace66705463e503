# The four that are left hear too few to agree on who is down. Force does without that.
cluster nodes=8 n=3 heartbeat=1s gossip=1s
tick 1s
crash n5
crash n6
crash n7
crash n8
tick 6s
force_leave n5 n6 n7 n8
tick 10s
status n1
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n1 suspects n6, score 2.10
  3100.000 ms  n1 suspects n7, score 2.10
  3100.000 ms  n1 suspects n8, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n2 suspects n6, score 2.10
  3100.000 ms  n2 suspects n7, score 2.10
  3100.000 ms  n2 suspects n8, score 2.10
  3100.000 ms  n3 suspects n5, score 2.10
  3100.000 ms  n3 suspects n6, score 2.10
  3100.000 ms  n3 suspects n7, score 2.10
  3100.000 ms  n3 suspects n8, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n4 suspects n6, score 2.10
  3100.000 ms  n4 suspects n7, score 2.10
  3100.000 ms  n4 suspects n8, score 2.10
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n1 marks n6 down
  4100.000 ms  n1 marks n7 down
  4100.000 ms  n1 marks n8 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n2 marks n6 down
  4100.000 ms  n2 marks n7 down
  4100.000 ms  n2 marks n8 down
  4100.000 ms  n3 marks n5 down
  4100.000 ms  n3 marks n6 down
  4100.000 ms  n3 marks n7 down
  4100.000 ms  n3 marks n8 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n4 marks n6 down
  4100.000 ms  n4 marks n7 down
  4100.000 ms  n4 marks n8 down
  7001.100 ms  n1 lives in epoch 2
  7001.300 ms  n2 lives in epoch 2
  7001.300 ms  n3 lives in epoch 2
  7001.300 ms  n4 lives in epoch 2
  9501.200 ms  n1 has read its data from the other owners
  9501.200 ms  n2 has read its data from the other owners
  9501.200 ms  n4 has read its data from the other owners
  9501.200 ms  n3 has read its data from the other owners
 10001.100 ms  n1 lives in epoch 3
 10001.300 ms  n2 lives in epoch 3
 10001.300 ms  n3 lives in epoch 3
 10001.300 ms  n4 lives in epoch 3
n1 runs, ready, epoch 3; sees n2 up, n3 up, n4 up
