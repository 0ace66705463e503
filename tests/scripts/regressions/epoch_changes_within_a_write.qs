# n3 learns of a leave while its write waits for the disk. The new owner must get the write.
# k2: n2 n4 n3; after n4 has left: n2 n3 n1. n3 is cut off for 2.7 s only.
cluster nodes=4 n=3 conflict=vector_clock write_timeout=1300ms
tick 3s
put n2 k2 old level=all as=a
partition n3 | n1 n2 n4
leave n4
tick 2690ms
heal
disk n3 slow=20ms
cut n3 -> n2
put n3 k2 new context=a
disk n3 slow=0ms
tick 1s
owners k2
stored n1 k2
stored n2 k2
stored n3 k2
crash n3
heal
get n1 k2
tick 1100ms
restart n3 empty
tick 120s
get n1 k2 level=all
---
     0.400 ms  all nodes hear each other
  3000.550 ms  n2 put k2 old: done (all, 3 of 3) after 0.550 ms
  3001.650 ms  n1 lives in epoch 2
  3001.850 ms  n2 lives in epoch 2
  3001.850 ms  n4 lives in epoch 2
  5100.000 ms  n1 suspects n3, score 2.10
  5100.000 ms  n2 suspects n3, score 2.10
  5100.000 ms  n3 suspects n1, score 2.10
  5100.000 ms  n3 suspects n2, score 2.10
  5100.000 ms  n3 suspects n4, score 2.10
  5100.000 ms  n4 suspects n3, score 2.10
  5200.400 ms  n1 has read its data from the other owners
  5200.400 ms  n2 has read its data from the other owners
  5700.200 ms  n1 hears n3, n3 hears n1 n2 n4, n4 hears n3
  5700.400 ms  n3 lives in epoch 2
  6100.000 ms  n2 marks n3 down
  6200.200 ms  n3 learns that n2 does not hear it
  6995.000 ms  n3 put k2 new: unknown after 1304.450 ms: timed out: 1 of 2 replicas answered
k2 belongs to n2, n4, n3
n1 holds k2: new (n3 at 5710.550 ms); record 920c
n2 holds k2: old (n2 at 3000.000 ms + 1); record 9321
n3 holds k2: new (n3 at 5710.550 ms); record 920c
  7995.950 ms  n1 get k2: new (quorum, 2 of 3) after 0.950 ms
  9096.350 ms  n3 lives in epoch 2
  9096.350 ms  n3 hears n1 n2 n4
  9096.550 ms  n1 hears n3, n2 hears n3, n4 hears n3
 10398.200 ms  n3 has read its data from the other owners
 10501.100 ms  n1 lives in epoch 3
 10501.300 ms  n2 lives in epoch 3
 10501.300 ms  n3 lives in epoch 3
 10600.400 ms  n4 lives in epoch 3
 12500.000 ms  n4 suspects n3, score 2.00
 12600.000 ms  n4 suspects n1, score 2.10
 12600.000 ms  n4 suspects n2, score 2.10
 13500.000 ms  n4 marks n3 down
 13600.000 ms  n4 marks n1 down
 13600.000 ms  n4 marks n2 down
129096.350 ms  n1 get k2: new (all, 3 of 3) after 0.400 ms
