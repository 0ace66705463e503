# A slow read of the old epoch meets a partial write of the new one. Reads must not go back.
cluster nodes=4 n=3
tick 1s
put n4 a old level=all
cut n4 -> n3
disk n4 slow=3500ms
disk n2 slow=3500ms
get n4 a &
tick 100ms
heal
disk n4 slow=0ms
disk n2 slow=0ms
leave n2
tick 2700ms
cut n4 -> n3
cut n4 -> n1
put n4 a new &
tick 1ms
heal
tick 800ms
crash n4
get n3 a
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n4 put a old: done (all, 3 of 3) after 0.550 ms
  1101.650 ms  n1 lives in epoch 2
  1101.850 ms  n2 lives in epoch 2
  1101.850 ms  n3 lives in epoch 2
  1101.850 ms  n4 lives in epoch 2
  3600.800 ms  n3 has read its data from the other owners
  3600.800 ms  n4 has read its data from the other owners
  3601.250 ms  n1 has read its data from the other owners
  3801.100 ms  n1 lives in epoch 3
  3801.300 ms  n3 lives in epoch 3
  3801.300 ms  n4 lives in epoch 3
  3900.400 ms  n2 lives in epoch 3
  4510.950 ms  n4 get a: new (quorum, 2 of 3) after 3510.400 ms
  4601.550 ms  n4 put a new: unknown after 801.000 ms: the connection to the coordinator is down
  4655.950 ms  n3 get a: new (quorum, 2 of 3) after 54.400 ms
