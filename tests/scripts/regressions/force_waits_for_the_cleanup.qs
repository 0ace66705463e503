# n3 still has what it gave to n4, and misses the deletes of that. It must not get it back, even by
# force. With an empty disk it has nothing of the kind.
cluster nodes=4 members=3 n=3
tick 300ms
join n4
tick 2100ms
disk n3 flaky=100
tick 5s
force_leave n4 via=n1
tick 1s
crash n3
crash n4
disk n3 flaky=0
tick 1s
restart n3 empty
tick 1s
force_leave n4 via=n1
tick 10s
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
   301.100 ms  n1 lives in epoch 2
   301.300 ms  n2 lives in epoch 2
   301.300 ms  n3 lives in epoch 2
   301.500 ms  n4 hears n1 n2 n3
   301.700 ms  n1 hears n4, n2 hears n4, n3 hears n4
  2302.300 ms  n4 has read its data from the other owners
  2501.100 ms  n1 lives in epoch 3
  2501.300 ms  n2 lives in epoch 3
  2501.300 ms  n3 lives in epoch 3
  2501.300 ms  n4 lives in epoch 3
  9400.400 ms  n1 hears n3, n2 hears n3
  9400.400 ms  n3 lives in epoch 3
  9400.400 ms  n3 hears n1 n2
 10400.000 ms  n1 suspects n4, score 2.10
 10400.000 ms  n2 suspects n4, score 2.10
 10500.000 ms  n3 marks n4 down
 11400.000 ms  n1 marks n4 down
 11400.000 ms  n2 marks n4 down
 11976.100 ms  n1 lives in epoch 4
 11976.300 ms  n2 lives in epoch 4
 11976.300 ms  n3 lives in epoch 4
 14400.800 ms  n1 has read its data from the other owners
 14400.800 ms  n2 has read its data from the other owners
 14900.000 ms  n3 has read its data from the other owners
 15101.100 ms  n1 lives in epoch 5
 15101.300 ms  n2 lives in epoch 5
 15101.300 ms  n3 lives in epoch 5
