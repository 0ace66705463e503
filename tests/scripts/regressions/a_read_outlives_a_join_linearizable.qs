# An owner gives a linearizable key away while it loads it. The read must not find nothing.
cluster nodes=4 members=3 n=3 linearizable=a
tick 1s
cut n1 -> n3
put n1 a v
heal
join n4
tick 1s
cut n3 -> n2
disk n1 slow=700ms
get n3 a &
tick 950ms
heal
disk n1 slow=0ms
tick 5s
get n3 a
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1001.100 ms  n1 put a v: done (quorum, 2 of 3) after 1.100 ms
  1002.200 ms  n1 lives in epoch 2
  1002.400 ms  n2 lives in epoch 2
  1002.400 ms  n3 lives in epoch 2
  1002.600 ms  n4 hears n1 n2 n3
  1002.800 ms  n1 hears n4, n2 hears n4, n3 hears n4
  3003.850 ms  n4 has read its data from the other owners
  3201.100 ms  n1 lives in epoch 3
  3201.300 ms  n2 lives in epoch 3
  3201.300 ms  n3 lives in epoch 3
  3201.300 ms  n4 lives in epoch 3
  3791.100 ms  n3 get a: v (quorum, 2 of 3) after 1790.000 ms
  7951.500 ms  n3 get a: v (quorum, 2 of 3) after 0.400 ms
