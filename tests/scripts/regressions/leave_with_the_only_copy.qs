# Only n3 has a write of level ONE, and it leaves. Two other owners are not enough: n3 must be read.
cluster nodes=4 n=3 seed=1 handoff=none
tick 500ms
partition n3 | n1 n2 n4
put n3 apple red level=one
heal
tick 5s
disk n3 slow=2s
leave n3
tick 1min
get n1 apple level=all
expect n1 holds apple red
---
     0.400 ms  all nodes hear each other
   500.150 ms  n3 put apple red: done (one, 1 of 3) after 0.150 ms
  5501.250 ms  n1 lives in epoch 2
  5501.450 ms  n2 lives in epoch 2
  5501.450 ms  n3 lives in epoch 2
  5501.450 ms  n4 lives in epoch 2
 12000.800 ms  n1 has read its data from the other owners
 12000.800 ms  n2 has read its data from the other owners
 16001.250 ms  n4 has read its data from the other owners
 16201.100 ms  n1 lives in epoch 3
 16201.300 ms  n2 lives in epoch 3
 16201.300 ms  n4 lives in epoch 3
 16300.400 ms  n3 lives in epoch 3
 18300.000 ms  n3 suspects n1, score 2.10
 18300.000 ms  n3 suspects n2, score 2.10
 18300.000 ms  n3 suspects n4, score 2.10
 19300.000 ms  n3 marks n1 down
 19300.000 ms  n3 marks n2 down
 19300.000 ms  n3 marks n4 down
 65501.100 ms  n1 get apple: red (all, 3 of 3) after 0.950 ms
