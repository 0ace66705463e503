# A node that has left takes no writes for others.
cluster nodes=5 n=3 seed=1 sloppy=on r=all w=one
tick 500ms
leave n4
tick 15s
put n4 apple red
tick 10min
get n1 apple
---
     0.400 ms  all nodes hear each other
   501.100 ms  n1 lives in epoch 2
   501.300 ms  n2 lives in epoch 2
   501.300 ms  n3 lives in epoch 2
   501.300 ms  n4 lives in epoch 2
   501.300 ms  n5 lives in epoch 2
  3001.600 ms  n1 has read its data from the other owners
  3001.600 ms  n2 has read its data from the other owners
  3001.600 ms  n5 has read its data from the other owners
  3001.600 ms  n3 has read its data from the other owners
  3201.100 ms  n1 lives in epoch 3
  3201.300 ms  n2 lives in epoch 3
  3201.300 ms  n3 lives in epoch 3
  3201.300 ms  n5 lives in epoch 3
  3300.400 ms  n4 lives in epoch 3
  5300.000 ms  n4 suspects n1, score 2.10
  5300.000 ms  n4 suspects n2, score 2.10
  5300.000 ms  n4 suspects n3, score 2.10
  5300.000 ms  n4 suspects n5, score 2.10
  6300.000 ms  n4 marks n1 down
  6300.000 ms  n4 marks n2 down
  6300.000 ms  n4 marks n3 down
  6300.000 ms  n4 marks n5 down
 15500.000 ms  n4 put apple red: not done after 0.000 ms: this node has left the cluster; send requests to another one
606300.000 ms  n4 counts n1 as failed
606300.000 ms  n4 counts n2 as failed
606300.000 ms  n4 counts n3 as failed
606300.000 ms  n4 counts n5 as failed
615500.400 ms  n1 get apple: nothing (all, 3 of 3) after 0.400 ms
