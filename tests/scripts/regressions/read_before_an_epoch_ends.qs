# k2 belongs to n2, n4, n5 before n6 joins, and to n6, n2, n4 after.
cluster nodes=6 members=5 n=3 seed=1 linearizable=k
tick 10ms
put n1 k2 old
join n6
tick 2150ms
put n3 k2 new &
tick 300us
cut n3 -> n2
cut n3 -> n6
tick 500us
crash n3
heal
get n1 k2
tick 500ms
owners k2
link n1 -> n4 delay=constant(5ms)
get n1 k2
tick 10s
get n1 k2
---
     0.400 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5, n4 hears n1 n2 n3 n5, n5 hears n1 n2 n3 n4
    11.100 ms  n1 put k2 old: done (quorum, 2 of 3) after 1.100 ms
    12.200 ms  n1 lives in epoch 2
    12.400 ms  n2 lives in epoch 2
    12.400 ms  n3 lives in epoch 2
    12.400 ms  n4 lives in epoch 2
    12.400 ms  n5 lives in epoch 2
    12.600 ms  n6 hears n1 n2 n3 n4 n5
    12.800 ms  n1 hears n6, n2 hears n6, n3 hears n6, n4 hears n6, n5 hears n6
  2014.650 ms  n6 has read its data from the other owners
  2161.900 ms  n3 put k2 new: unknown after 0.800 ms: the connection to the coordinator is down
  2176.100 ms  n1 get k2: new (quorum, 2 of 3) after 14.200 ms
  2301.100 ms  n1 lives in epoch 3
  2301.300 ms  n2 lives in epoch 3
  2301.300 ms  n4 lives in epoch 3
  2301.300 ms  n5 lives in epoch 3
  2301.300 ms  n6 lives in epoch 3
k2 belongs to n6, n2, n4
  2676.500 ms  n1 get k2: new (quorum, 2 of 3) after 0.400 ms
  4112.200 ms  n6 suspects n3, score 2.01
  4200.000 ms  n1 suspects n3, score 2.10
  4200.000 ms  n2 suspects n3, score 2.10
  4200.000 ms  n4 suspects n3, score 2.10
  4200.000 ms  n5 suspects n3, score 2.10
  5112.200 ms  n6 marks n3 down
  5200.000 ms  n1 marks n3 down
  5200.000 ms  n2 marks n3 down
  5200.000 ms  n4 marks n3 down
  5200.000 ms  n5 marks n3 down
 12676.900 ms  n1 get k2: new (quorum, 2 of 3) after 0.400 ms
