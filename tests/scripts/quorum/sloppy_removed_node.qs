# n1 has left with a copy of a deleted value, and does not bring it back.
cluster nodes=6 n=3 seed=1 sloppy=on grace=10s heartbeat=1s
crash n2
crash n5
crash n6
tick 40s
put n1 apple red
crash n1
restart n2
restart n5
restart n6
tick 40s
force_leave n1
tick 10s
delete n3 apple
tick 60s
get n3 apple level=all
restart n1
tick 5s
get n3 apple level=all
---
     0.400 ms  n1 hears n3 n4, n3 hears n1 n4, n4 hears n1 n3
  3100.000 ms  n1 marks n2 down
  3100.000 ms  n1 marks n5 down
  3100.000 ms  n1 marks n6 down
  3100.000 ms  n3 marks n2 down
  3100.000 ms  n3 marks n5 down
  3100.000 ms  n3 marks n6 down
  3100.000 ms  n4 marks n2 down
  3100.000 ms  n4 marks n5 down
  3100.000 ms  n4 marks n6 down
 40000.550 ms  n1 put apple red: done (quorum, 2 of 3) after 0.550 ms
 40000.950 ms  n2 hears n3 n4 n5 n6, n5 hears n2 n3 n4 n6, n6 hears n2 n3 n4 n5
 40001.150 ms  n3 hears n2 n5 n6, n4 hears n2 n5 n6
 42100.000 ms  n3 suspects n1, score 2.10
 42100.000 ms  n4 suspects n1, score 2.10
 43100.000 ms  n3 marks n1 down
 43100.000 ms  n4 marks n1 down
 50000.550 ms  n2 marks n1 down
 50000.550 ms  n5 marks n1 down
 50000.550 ms  n6 marks n1 down
 80001.650 ms  n2 lives in epoch 2
 80001.850 ms  n3 lives in epoch 2
 80001.850 ms  n4 lives in epoch 2
 80001.850 ms  n5 lives in epoch 2
 80001.850 ms  n6 lives in epoch 2
 82101.600 ms  n3 has read its data from the other owners
 82101.600 ms  n4 has read its data from the other owners
 82102.150 ms  n2 has read its data from the other owners
 82102.150 ms  n5 has read its data from the other owners
 82102.150 ms  n6 has read its data from the other owners
 83001.650 ms  n2 lives in epoch 3
 83001.850 ms  n3 lives in epoch 3
 83001.850 ms  n4 lives in epoch 3
 83001.850 ms  n5 lives in epoch 3
 83001.850 ms  n6 lives in epoch 3
 90001.100 ms  n3 delete apple: done (quorum, 2 of 3) after 0.550 ms
150001.500 ms  n3 get apple: nothing (all, 3 of 3) after 0.400 ms
150001.900 ms  n1 lives in epoch 3
155001.900 ms  n3 get apple: nothing (all, 3 of 3) after 0.400 ms
