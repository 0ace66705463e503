# n4 refuses the copy that n3 keeps for it. Both leave, and the change ends.
cluster nodes=5 n=3 handoff=neighbour heartbeat=1s gossip=1s
tick 1s
crash n4
tick 5s
put n1 a v
restart n4
disk n4 low
tick 5s
leave n4 n3 via=n2
tick 40s
status n2
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n5 marks n4 down
  6000.550 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  6000.950 ms  n4 hears n1 n2 n3 n5
  6001.150 ms  n1 hears n4, n2 hears n4, n3 hears n4, n5 hears n4
 11001.650 ms  n2 lives in epoch 2
 11001.850 ms  n1 lives in epoch 2
 11001.850 ms  n3 lives in epoch 2
 11001.850 ms  n4 lives in epoch 2
 11001.850 ms  n5 lives in epoch 2
 13501.200 ms  n1 has read its data from the other owners
 13501.200 ms  n2 has read its data from the other owners
 13501.600 ms  n5 has read its data from the other owners
 14001.100 ms  n1 lives in epoch 3
 14001.300 ms  n2 lives in epoch 3
 14001.300 ms  n5 lives in epoch 3
 15000.400 ms  n3 lives in epoch 3
 15000.950 ms  n4 lives in epoch 3
 16000.550 ms  n4 suspects n1, score 2.00
 16000.550 ms  n4 suspects n2, score 2.00
 16000.550 ms  n4 suspects n5, score 2.00
 16100.000 ms  n3 suspects n1, score 2.10
 16100.000 ms  n3 suspects n2, score 2.10
 16100.000 ms  n3 suspects n5, score 2.10
 17000.550 ms  n4 marks n1 down
 17000.550 ms  n4 marks n2 down
 17000.550 ms  n4 marks n5 down
 17100.000 ms  n3 marks n1 down
 17100.000 ms  n3 marks n2 down
 17100.000 ms  n3 marks n5 down
n2 runs, ready, epoch 3; sees n1 up, n5 up
n2 counts late answers 4
