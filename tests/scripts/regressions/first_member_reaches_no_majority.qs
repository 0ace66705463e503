# n1 should propose the end of its own leave, but reaches only n2. Another member does it.
cluster nodes=5 n=3
tick 5s
partition n1 | n3 n4 n5
tick 10s
leave n1 via=n2
tick 45s
status n2
---
     0.400 ms  all nodes hear each other
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n1 suspects n4, score 2.10
  7100.000 ms  n1 suspects n5, score 2.10
  7100.000 ms  n3 suspects n1, score 2.10
  7100.000 ms  n4 suspects n1, score 2.10
  7100.000 ms  n5 suspects n1, score 2.10
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n1 marks n4 down
  8100.000 ms  n1 marks n5 down
  8100.000 ms  n3 marks n1 down
  8100.000 ms  n4 marks n1 down
  8100.000 ms  n5 marks n1 down
 15001.100 ms  n2 lives in epoch 2
 15001.300 ms  n1 lives in epoch 2
 15001.300 ms  n3 lives in epoch 2
 15001.300 ms  n4 lives in epoch 2
 15001.300 ms  n5 lives in epoch 2
 17501.200 ms  n2 has read its data from the other owners
 45100.000 ms  n3 has read its data from the other owners
 45100.000 ms  n4 has read its data from the other owners
 45100.000 ms  n5 has read its data from the other owners
 47301.100 ms  n5 lives in epoch 3
 47301.300 ms  n2 lives in epoch 3
 47301.300 ms  n3 lives in epoch 3
 47301.300 ms  n4 lives in epoch 3
 47400.400 ms  n1 lives in epoch 3
 49400.000 ms  n1 suspects n2, score 2.10
 50400.000 ms  n1 marks n2 down
n2 runs, ready, epoch 3; sees n3 up, n4 up, n5 up
n2 counts late answers 4
