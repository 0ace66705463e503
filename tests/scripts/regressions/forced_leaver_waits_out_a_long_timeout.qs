# A source is silent for a write timeout after a new epoch. That must not count against it.
cluster nodes=3 n=1 write_timeout=30s heartbeat=1s gossip=1s
tick 1s
owners k2
put n1 k2 v
force_leave n2 n3
tick 40s
get n1 k2
---
     0.400 ms  all nodes hear each other
k2 belongs to n2
  1000.550 ms  n1 put k2 v: done (quorum, 1 of 1) after 0.550 ms
  1001.650 ms  n1 lives in epoch 2
  1001.850 ms  n2 lives in epoch 2
  1001.850 ms  n3 lives in epoch 2
 31501.250 ms  n1 has read its data from the other owners
 32001.100 ms  n1 lives in epoch 3
 33000.400 ms  n2 lives in epoch 3
 33000.400 ms  n3 lives in epoch 3
 34100.000 ms  n2 suspects n1, score 2.10
 34100.000 ms  n3 suspects n1, score 2.10
 35100.000 ms  n2 marks n1 down
 35100.000 ms  n3 marks n1 down
 41000.550 ms  n1 get k2: v (quorum, 1 of 1) after 0.000 ms
