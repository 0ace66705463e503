# An owner gives the key away while a delete reads it. A delete that is done must hold.
cluster nodes=4 members=3 n=3 conflict=vector_clock
tick 1s
cut n1 -> n3
put n1 a v
heal
join n4
tick 1800ms
cut n3 -> n2
disk n1 slow=700ms
delete n3 a &
tick 100ms
heal
disk n1 slow=0ms
tick 60s
get n3 a level=all
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1000.550 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  1001.650 ms  n1 lives in epoch 2
  1001.850 ms  n2 lives in epoch 2
  1001.850 ms  n3 lives in epoch 2
  1002.050 ms  n4 hears n1 n2 n3
  1002.250 ms  n1 hears n4, n2 hears n4, n3 hears n4
  3003.300 ms  n4 has read its data from the other owners
  3201.100 ms  n1 lives in epoch 3
  3201.300 ms  n2 lives in epoch 3
  3201.300 ms  n3 lives in epoch 3
  3201.300 ms  n4 lives in epoch 3
  4180.950 ms  n3 delete a: done (quorum, 2 of 3) after 1380.400 ms
 62900.950 ms  n3 get a: nothing (all, 3 of 3) after 0.400 ms
