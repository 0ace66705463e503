# The requests start over in epoch 2 before n2 has heard n4. They must wait for it.
cluster nodes=4 members=3 n=3 r=all w=all
tick 5s
hold n4 -> n2
join n4
tick 1ms
get n2 k0 &
put n2 k2 v &
tick 200ms
release n4 -> n2
tick 6s
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  5001.100 ms  n1 lives in epoch 2
  5001.300 ms  n2 lives in epoch 2
  5001.300 ms  n3 lives in epoch 2
  5001.500 ms  n4 hears n1 n3
  5001.700 ms  n1 hears n4, n3 hears n4
  5200.200 ms  n4 learns that n2 does not hear it
  5201.000 ms  n2 hears n4
  5201.200 ms  n4 hears n2
  5230.550 ms  n2 put k2 v: done (all, 3 of 3) after 229.550 ms
  5345.400 ms  n2 get k0: nothing (all, 3 of 3) after 344.400 ms
  7002.300 ms  n4 has read its data from the other owners
  7201.100 ms  n1 lives in epoch 3
  7201.300 ms  n2 lives in epoch 3
  7201.300 ms  n3 lives in epoch 3
  7201.300 ms  n4 lives in epoch 3
