# n5 owns the key again, and no other owner has its own earlier write. All three values stay.
cluster nodes=7 members=6 n=3 seed=1 sloppy=on handoff=none conflict=vector_clock
tick 500ms
put n5 k4 a level=all
crash n4
crash n6
tick 4s
put n1 k4 b
partition n1 n2 n3 | n4 n6
restart n4
restart n6
tick 100ms
join n7
tick 5s
crash n7
tick 4s
force_leave n7
tick 6s
heal
tick 910ms
put n5 k4 c
tick 60s
get n5 k4 level=all
---
     0.400 ms  n1 hears n2 n3 n4 n5 n6, n2 hears n1 n3 n4 n5 n6, n3 hears n1 n2 n4 n5 n6, n4 hears n1 n2 n3 n5 n6, n5 hears n1 n2 n3 n4 n6, n6 hears n1 n2 n3 n4 n5
   500.550 ms  n5 put k4 a: done (all, 3 of 3) after 0.550 ms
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
  4501.500 ms  n1 put k4 b: done (quorum, 2 of 3) after 0.950 ms
  4501.900 ms  n4 hears n5 n6, n6 hears n4 n5
  4502.100 ms  n5 hears n4 n6
  4602.600 ms  n1 lives in epoch 2
  4602.800 ms  n2 lives in epoch 2
  4602.800 ms  n3 lives in epoch 2
  4602.800 ms  n5 lives in epoch 2
  4603.000 ms  n7 hears n1 n2 n3 n5
  4603.200 ms  n1 hears n7, n2 hears n7, n3 hears n7, n5 hears n7
  4701.900 ms  n4 lives in epoch 2
  4701.900 ms  n6 lives in epoch 2
  4703.000 ms  n7 hears n4 n6
  4703.200 ms  n4 hears n7, n6 hears n7
  5501.500 ms  n4 marks n1 down
  5501.500 ms  n4 marks n2 down
  5501.500 ms  n4 marks n3 down
  5501.500 ms  n6 marks n1 down
  5501.500 ms  n6 marks n2 down
  5501.500 ms  n6 marks n3 down
  6902.300 ms  n7 has read its data from the other owners
  7001.100 ms  n1 lives in epoch 3
  7001.300 ms  n2 lives in epoch 3
  7001.300 ms  n3 lives in epoch 3
  7001.300 ms  n5 lives in epoch 3
  7001.300 ms  n7 lives in epoch 3
  7001.900 ms  n4 lives in epoch 3
  7001.900 ms  n6 lives in epoch 3
 11600.000 ms  n1 suspects n7, score 2.10
 11600.000 ms  n2 suspects n7, score 2.10
 11600.000 ms  n3 suspects n7, score 2.10
 11600.000 ms  n5 suspects n7, score 2.10
 11601.500 ms  n4 suspects n7, score 2.10
 11601.500 ms  n6 suspects n7, score 2.10
 12600.000 ms  n1 marks n7 down
 12600.000 ms  n2 marks n7 down
 12600.000 ms  n3 marks n7 down
 12600.000 ms  n5 marks n7 down
 12601.500 ms  n4 marks n7 down
 12601.500 ms  n6 marks n7 down
 13602.600 ms  n1 lives in epoch 4
 13602.800 ms  n2 lives in epoch 4
 13602.800 ms  n3 lives in epoch 4
 13602.800 ms  n5 lives in epoch 4
 13701.900 ms  n4 lives in epoch 4
 13701.900 ms  n6 lives in epoch 4
 16102.900 ms  n5 has read its data from the other owners
 19700.400 ms  n1 hears n4 n6, n2 hears n4 n6, n3 hears n4 n6
 19700.600 ms  n4 hears n1 n2 n3, n6 hears n1 n2 n3
 20400.600 ms  n4 has read its data from the other owners
 20400.600 ms  n6 has read its data from the other owners
 20512.450 ms  n5 put k4 c: done (quorum, 2 of 3) after 0.950 ms
 20600.400 ms  n1 has read its data from the other owners
 20600.400 ms  n2 has read its data from the other owners
 20600.400 ms  n3 has read its data from the other owners
 20801.100 ms  n1 lives in epoch 5
 20801.300 ms  n2 lives in epoch 5
 20801.300 ms  n3 lives in epoch 5
 20801.300 ms  n4 lives in epoch 5
 20801.300 ms  n5 lives in epoch 5
 20801.300 ms  n6 lives in epoch 5
 80512.850 ms  n5 get k4: siblings a and b and c (all, 3 of 3) after 0.400 ms
