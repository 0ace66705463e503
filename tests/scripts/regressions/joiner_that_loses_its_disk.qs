# n4 has told that it has its ranges, and loses its disk just before it becomes an owner. It must read
# them again before it answers.
cluster nodes=4 members=3 n=3 handoff=none
tick 1s
cut n1 -> n3
put n1 a red
heal
join n4
tick 2190ms
crash n4
restart n4 empty
link n1 -> n4 delay="constant(300ms)"
link n2 -> n4 delay="constant(300ms)"
tick 10s
expect n4 holds a red
partition n2 | n1 n3 n4
get n4 a
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1000.550 ms  n1 put a red: done (quorum, 2 of 3) after 0.550 ms
  1001.650 ms  n1 lives in epoch 2
  1001.850 ms  n2 lives in epoch 2
  1001.850 ms  n3 lives in epoch 2
  1002.050 ms  n4 hears n1 n2 n3
  1002.250 ms  n1 hears n4, n2 hears n4, n3 hears n4
  3003.300 ms  n4 has read its data from the other owners
  3190.950 ms  n4 hears n3
  3191.150 ms  n3 hears n4
  3201.100 ms  n1 lives in epoch 3
  3201.300 ms  n2 lives in epoch 3
  3201.300 ms  n3 lives in epoch 3
  3290.750 ms  n1 learns that n4 does not hear it
  3290.750 ms  n2 learns that n4 does not hear it
  3290.950 ms  n4 lives in epoch 3
  3490.750 ms  n4 hears n1 n2
  3490.950 ms  n1 hears n4, n2 hears n4
  6491.800 ms  n4 has read its data from the other owners
 13191.500 ms  n4 get a: red (quorum, 2 of 3) after 0.950 ms
