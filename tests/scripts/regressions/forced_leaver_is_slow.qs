# Force is for nodes that are lost. One that answers is read to its end.
cluster nodes=4 n=3 handoff=none
tick 1s
owners k
partition n4 | n1 n2 n3
put n4 k only level=one
heal
tick 3s
disk n4 slow=800ms
force_leave n4
tick 30s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
k belongs to n4, n1, n2
  1000.150 ms  n4 put k only: done (one, 1 of 3) after 0.150 ms
  4001.250 ms  n1 lives in epoch 2
  4001.450 ms  n2 lives in epoch 2
  4001.450 ms  n3 lives in epoch 2
  4001.450 ms  n4 lives in epoch 2
  8101.200 ms  n1 has read its data from the other owners
  8101.200 ms  n2 has read its data from the other owners
  9701.650 ms  n3 has read its data from the other owners
  9901.100 ms  n1 lives in epoch 3
  9901.300 ms  n2 lives in epoch 3
  9901.300 ms  n3 lives in epoch 3
 10000.400 ms  n4 lives in epoch 3
 12000.000 ms  n4 suspects n1, score 2.10
 12000.000 ms  n4 suspects n2, score 2.10
 12000.000 ms  n4 suspects n3, score 2.10
 13000.000 ms  n4 marks n1 down
 13000.000 ms  n4 marks n2 down
 13000.000 ms  n4 marks n3 down
 34001.100 ms  n1 get k: only (all, 3 of 3) after 0.950 ms
