# Members that began without a data centre get one, and the factor can then name it.
cluster nodes=3 n=3 order.1="n1 1s name east"
tick 100ms
put n1 color red
tick 8s
resize east:2
tick 8s
owners color
get n2 color level=local_quorum
---
     0.400 ms  all nodes hear each other
   100.550 ms  n1 put color red: done (quorum, 2 of 3) after 0.550 ms
  1001.100 ms  n1 lives in epoch 2
  1001.300 ms  n2 lives in epoch 2
  1001.300 ms  n3 lives in epoch 2
  1201.100 ms  n1 lives in epoch 3
  1201.300 ms  n2 lives in epoch 3
  1201.300 ms  n3 lives in epoch 3
  8101.650 ms  n1 lives in epoch 4
  8101.850 ms  n2 lives in epoch 4
  8101.850 ms  n3 lives in epoch 4
 10600.800 ms  n1 has read its data from the other owners
 10600.800 ms  n2 has read its data from the other owners
 10600.800 ms  n3 has read its data from the other owners
 10801.100 ms  n1 lives in epoch 5
 10801.300 ms  n2 lives in epoch 5
 10801.300 ms  n3 lives in epoch 5
color belongs to n2, n3
 16100.950 ms  n2 get color: red (local_quorum) after 0.400 ms
