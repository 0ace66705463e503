# A fourth node joins, fetches the keys that it gains, and takes an owner's place.
cluster nodes=4 members=3 n=3 seed=1 repair=none partitioning=vnodes partitioning.per_node=4
tick 10ms
put n1 color red level=all
owners color
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
    10.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
color belongs to n3, n1, n2

join n4
tick 10s
owners color
expect n4 holds color red
get n4 color level=all
---
    11.650 ms  n1 lives in epoch 2
    11.850 ms  n2 lives in epoch 2
    11.850 ms  n3 lives in epoch 2
    12.050 ms  n4 hears n1 n2 n3
    12.250 ms  n1 hears n4, n2 hears n4, n3 hears n4
  2013.300 ms  n4 has read its data from the other owners
  2201.100 ms  n1 lives in epoch 3
  2201.300 ms  n2 lives in epoch 3
  2201.300 ms  n3 lives in epoch 3
  2201.300 ms  n4 lives in epoch 3
color belongs to n3, n1, n4
 10010.950 ms  n4 get color: red (all, 3 of 3) after 0.400 ms
