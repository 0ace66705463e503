# n4 joins and reads the data of n2, which has not received a write yet that the other two owners of
# before acknowledge. n4 must not become an owner without that write.
cluster nodes=4 members=3 n=3 handoff=none
tick 2s
disk n3 slow=5ms
cut n2 -> n1
put n2 k11 red &
tick 10us
heal
hold n2 -> n4
join n4
tick 1s
release n2 -> n4
disk n3 slow=0ms
tick 5s
crash n3
get n1 k11
get n4 k11
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  2001.110 ms  n1 lives in epoch 2
  2001.310 ms  n2 lives in epoch 2
  2001.310 ms  n3 lives in epoch 2
  2001.510 ms  n4 hears n1 n3
  2001.710 ms  n1 hears n4, n3 hears n4
  2010.550 ms  n2 put k11 red: done (quorum, 2 of 3) after 10.550 ms
  2101.310 ms  n2 learns that n4 does not hear it
  3000.010 ms  n4 hears n2
  3000.210 ms  n2 hears n4
  4002.760 ms  n4 has read its data from the other owners
  4201.100 ms  n1 lives in epoch 3
  4201.300 ms  n2 lives in epoch 3
  4201.300 ms  n3 lives in epoch 3
  4201.300 ms  n4 lives in epoch 3
  8055.550 ms  n1 get k11: red (quorum, 2 of 3) after 55.540 ms
  8110.400 ms  n4 get k11: red (quorum, 2 of 3) after 54.850 ms
