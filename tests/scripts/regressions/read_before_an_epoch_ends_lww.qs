# k2 belongs to n2, n4, n5 before n6 joins, and to n6, n2, n4 after.
cluster nodes=6 members=5 n=3 seed=1
tick 10ms
put n1 k2 old
join n6
tick 2150ms
cut n3 -> n2
cut n3 -> n6
cut n3 -> n4
put n3 k2 new &
tick 500us
crash n3
heal
get n5 k2
tick 500ms
crash n2
get n6 k2
---
     0.400 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5, n4 hears n1 n2 n3 n5, n5 hears n1 n2 n3 n4
    10.550 ms  n1 put k2 old: done (quorum, 2 of 3) after 0.550 ms
    11.650 ms  n1 lives in epoch 2
    11.850 ms  n2 lives in epoch 2
    11.850 ms  n3 lives in epoch 2
    11.850 ms  n4 lives in epoch 2
    11.850 ms  n5 lives in epoch 2
    12.050 ms  n6 hears n1 n2 n3 n4 n5
    12.250 ms  n1 hears n6, n2 hears n6, n3 hears n6, n4 hears n6, n5 hears n6
  2014.100 ms  n6 has read its data from the other owners
  2161.050 ms  n3 put k2 new: unknown after 0.500 ms: the connection to the coordinator is down
  2162.000 ms  n5 get k2: new (quorum, 2 of 3) after 0.950 ms
  2301.100 ms  n1 lives in epoch 3
  2301.300 ms  n2 lives in epoch 3
  2301.300 ms  n4 lives in epoch 3
  2301.300 ms  n5 lives in epoch 3
  2301.300 ms  n6 lives in epoch 3
  2715.550 ms  n6 get k2: new (quorum, 2 of 3) after 53.550 ms
