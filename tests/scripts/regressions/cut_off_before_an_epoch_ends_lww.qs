# k2 belongs to n2, n4, n5 before n6 joins, and to n6, n2, n4 after.
cluster nodes=6 members=5 n=3 seed=1
tick 10ms
put n1 k2 old
put n1 color old
owners color
join n6
tick 2285ms
partition n1 n2 n3 n6 | n4 n5
tick 100ms
owners k2
put n1 k2 new
get n1 k2
get n4 k2
get n4 k2
tick 60s
put n1 k2 newest
get n4 k2
heal
tick 5s
get n4 k2
---
     0.400 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5, n4 hears n1 n2 n3 n5, n5 hears n1 n2 n3 n4
    10.550 ms  n1 put k2 old: done (quorum, 2 of 3) after 0.550 ms
    11.100 ms  n1 put color old: done (quorum, 2 of 3) after 0.550 ms
color belongs to n4, n2, n3
    12.200 ms  n1 lives in epoch 2
    12.400 ms  n2 lives in epoch 2
    12.400 ms  n3 lives in epoch 2
    12.400 ms  n4 lives in epoch 2
    12.400 ms  n5 lives in epoch 2
    12.600 ms  n6 hears n1 n2 n3 n4 n5
    12.800 ms  n1 hears n6, n2 hears n6, n3 hears n6, n4 hears n6, n5 hears n6
  2014.650 ms  n6 has read its data from the other owners
  2301.100 ms  n1 lives in epoch 3
  2301.300 ms  n2 lives in epoch 3
  2301.300 ms  n3 lives in epoch 3
  2301.300 ms  n6 lives in epoch 3
k2 belongs to n6, n2, n4
  2396.650 ms  n1 put k2 new: done (quorum, 2 of 3) after 0.550 ms
  2397.050 ms  n1 get k2: new (quorum, 2 of 3) after 0.400 ms
  4212.200 ms  n6 suspects n4, score 2.01
  4212.200 ms  n6 suspects n5, score 2.01
  4300.000 ms  n1 suspects n4, score 2.10
  4300.000 ms  n1 suspects n5, score 2.10
  4300.000 ms  n2 suspects n4, score 2.10
  4300.000 ms  n2 suspects n5, score 2.10
  4300.000 ms  n3 suspects n4, score 2.10
  4300.000 ms  n3 suspects n5, score 2.10
  4300.000 ms  n4 suspects n1, score 2.10
  4300.000 ms  n4 suspects n2, score 2.10
  4300.000 ms  n4 suspects n3, score 2.10
  4300.000 ms  n4 suspects n6, score 2.09
  4300.000 ms  n5 suspects n1, score 2.10
  4300.000 ms  n5 suspects n2, score 2.10
  4300.000 ms  n5 suspects n3, score 2.10
  4300.000 ms  n5 suspects n6, score 2.09
  5212.200 ms  n6 marks n4 down
  5212.200 ms  n6 marks n5 down
  5300.000 ms  n1 marks n4 down
  5300.000 ms  n1 marks n5 down
  5300.000 ms  n2 marks n4 down
  5300.000 ms  n2 marks n5 down
  5300.000 ms  n3 marks n4 down
  5300.000 ms  n3 marks n5 down
  5300.000 ms  n4 marks n1 down
  5300.000 ms  n4 marks n2 down
  5300.000 ms  n4 marks n3 down
  5300.000 ms  n4 marks n6 down
  5300.000 ms  n5 marks n1 down
  5300.000 ms  n5 marks n2 down
  5300.000 ms  n5 marks n3 down
  5300.000 ms  n5 marks n6 down
  7400.000 ms  n4 get k2: not done after 5002.950 ms: timed out: 1 of 2 replicas answered
  7400.000 ms  n4 get k2: not done after 0.000 ms: too few live replicas: 2 needed, 1 alive
 67400.550 ms  n1 put k2 newest: done (quorum, 2 of 3) after 0.550 ms
 67400.550 ms  n4 get k2: not done after 0.000 ms: too few live replicas: 2 needed, 1 alive
 67412.800 ms  n4 lives in epoch 3
 67412.800 ms  n5 lives in epoch 3
 67500.200 ms  n6 hears n4 n5
 67500.400 ms  n1 hears n4 n5, n2 hears n4 n5, n3 hears n4 n5, n4 hears n1 n2 n3 n6, n5 hears n1 n2 n3 n6
 72400.950 ms  n4 get k2: newest (quorum, 2 of 3) after 0.400 ms
