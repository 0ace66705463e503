# A range moves to a node and back, while a copy of an increment waits for its owners.
cluster nodes=7 members=6 n=3 seed=1 sloppy=on conflict=crdt conflict.type=pn_counter
tick 500ms
add n5 k4 10 level=all
crash n4
crash n6
tick 4s
add n1 k4 5
crash n1
restart n1
tick 15500ms
restart n4
restart n6
tick 200ms
join n7
tick 5ms
link n5 -> n7 delay=constant(5ms)
tick 4s
leave n7
tick 4s
add n5 k4 3
tick 60s
get n5 k4 level=all
---
     0.400 ms  n1 hears n2 n3 n4 n5 n6, n2 hears n1 n3 n4 n5 n6, n3 hears n1 n2 n4 n5 n6, n4 hears n1 n2 n3 n5 n6, n5 hears n1 n2 n3 n4 n6, n6 hears n1 n2 n3 n4 n5
   500.550 ms  n5 add k4 10: done (all, 3 of 3) after 0.550 ms
  2600.000 ms  n1 suspects n4, score 2.10
  2600.000 ms  n1 suspects n6, score 2.10
  2600.000 ms  n2 suspects n4, score 2.10
  2600.000 ms  n2 suspects n6, score 2.10
  2600.000 ms  n3 suspects n4, score 2.10
  2600.000 ms  n3 suspects n6, score 2.10
  2600.000 ms  n5 suspects n4, score 2.10
  2600.000 ms  n5 suspects n6, score 2.10
  3600.000 ms  n1 marks n4 down
  3600.000 ms  n1 marks n6 down
  3600.000 ms  n2 marks n4 down
  3600.000 ms  n2 marks n6 down
  3600.000 ms  n3 marks n4 down
  3600.000 ms  n3 marks n6 down
  3600.000 ms  n5 marks n4 down
  3600.000 ms  n5 marks n6 down
  4501.500 ms  n1 add k4 5: done (quorum, 2 of 3) after 0.950 ms
  4501.900 ms  n1 hears n2 n3 n5
  4502.100 ms  n2 hears n1, n3 hears n1, n5 hears n1
  5501.500 ms  n1 marks n4 down
  5501.500 ms  n1 marks n6 down
 20001.900 ms  n1 hears n4 n6, n4 hears n1 n2 n3 n5 n6, n6 hears n1 n2 n3 n4 n5
 20002.100 ms  n2 hears n4 n6, n3 hears n4 n6, n5 hears n4 n6
 20202.600 ms  n1 lives in epoch 2
 20202.800 ms  n2 lives in epoch 2
 20202.800 ms  n3 lives in epoch 2
 20202.800 ms  n4 lives in epoch 2
 20202.800 ms  n5 lives in epoch 2
 20202.800 ms  n6 lives in epoch 2
 20203.000 ms  n7 hears n1 n2 n3 n4 n5 n6
 20203.200 ms  n1 hears n7, n2 hears n7, n3 hears n7, n4 hears n7, n5 hears n7, n6 hears n7
 22209.800 ms  n7 has read its data from the other owners
 22402.600 ms  n1 lives in epoch 3
 22402.800 ms  n2 lives in epoch 3
 22402.800 ms  n3 lives in epoch 3
 22402.800 ms  n4 lives in epoch 3
 22402.800 ms  n5 lives in epoch 3
 22402.800 ms  n6 lives in epoch 3
 22402.800 ms  n7 lives in epoch 3
 24207.600 ms  n1 lives in epoch 4
 24207.800 ms  n2 lives in epoch 4
 24207.800 ms  n3 lives in epoch 4
 24207.800 ms  n4 lives in epoch 4
 24207.800 ms  n5 lives in epoch 4
 24207.800 ms  n6 lives in epoch 4
 24207.800 ms  n7 lives in epoch 4
 26702.000 ms  n3 has read its data from the other owners
 26702.200 ms  n1 has read its data from the other owners
 26702.400 ms  n2 has read its data from the other owners
 26702.600 ms  n4 has read its data from the other owners
 26702.600 ms  n6 has read its data from the other owners
 26707.650 ms  n5 has read its data from the other owners
 26902.600 ms  n1 lives in epoch 5
 26902.800 ms  n2 lives in epoch 5
 26902.800 ms  n3 lives in epoch 5
 26902.800 ms  n4 lives in epoch 5
 26902.800 ms  n5 lives in epoch 5
 26902.800 ms  n6 lives in epoch 5
 26903.000 ms  n7 lives in epoch 5
 28207.050 ms  n5 add k4 3: done (quorum, 2 of 3) after 0.550 ms
 28902.600 ms  n7 suspects n1, score 2.00
 28902.600 ms  n7 suspects n2, score 2.00
 28902.600 ms  n7 suspects n3, score 2.00
 28902.600 ms  n7 suspects n4, score 2.00
 28902.600 ms  n7 suspects n6, score 2.00
 29002.600 ms  n7 suspects n5, score 2.10
 29902.600 ms  n7 marks n1 down
 29902.600 ms  n7 marks n2 down
 29902.600 ms  n7 marks n3 down
 29902.600 ms  n7 marks n4 down
 29902.600 ms  n7 marks n6 down
 30002.600 ms  n7 marks n5 down
 88207.450 ms  n5 get k4: 18 (all, 3 of 3) after 0.400 ms
