# A lock survives a power cut of all nodes, although their engines never fsync by themselves.
cluster nodes=3 n=3 sync=never
tick 300ms
keyspace n1 lock/ linearizable
tick 1s
atomic n1 lock/a put ann if=absent
power_cut n1
power_cut n2
power_cut n3
restart n1
restart n2
restart n3
tick 1s
atomic n2 lock/a put bob if=absent
get n3 lock/a
---
     0.400 ms  all nodes hear each other
   301.100 ms  n1 lives in epoch 2
   301.300 ms  n2 lives in epoch 2
   301.300 ms  n3 lives in epoch 2
   303.400 ms  n1 lives in epoch 3
   303.600 ms  n2 lives in epoch 3
   303.600 ms  n3 lives in epoch 3
  1301.500 ms  n1 atomic lock/a put ann if=absent: applied (quorum, 2 of 3) after 1.500 ms
  1301.900 ms  all nodes hear each other
  2301.900 ms  n2 atomic lock/a put bob if=absent: skipped (quorum, 2 of 3) after 0.400 ms
  2302.300 ms  n3 get lock/a: ann (quorum, 2 of 3) after 0.400 ms
