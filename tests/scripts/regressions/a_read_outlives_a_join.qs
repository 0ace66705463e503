# An owner gives the key away while it loads it. It must not answer that there is nothing.
cluster nodes=4 members=3 n=3
tick 1s
cut n1 -> n3
put n1 a v
heal
cut n3 -> n2
disk n1 slow=3s
get n3 a &
tick 100ms
heal
disk n1 slow=0ms
join n4
tick 5s
get n3 a
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1000.550 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  1101.650 ms  n1 lives in epoch 2
  1101.850 ms  n2 lives in epoch 2
  1101.850 ms  n3 lives in epoch 2
  1102.050 ms  n4 hears n1 n2 n3
  1102.250 ms  n1 hears n4, n2 hears n4, n3 hears n4
  3102.850 ms  n4 has read its data from the other owners
  3301.100 ms  n1 lives in epoch 3
  3301.300 ms  n2 lives in epoch 3
  3301.300 ms  n3 lives in epoch 3
  3301.300 ms  n4 lives in epoch 3
  5030.400 ms  n3 get a: v (quorum, 2 of 3) after 4029.850 ms
  6100.950 ms  n3 get a: v (quorum, 2 of 3) after 0.400 ms
