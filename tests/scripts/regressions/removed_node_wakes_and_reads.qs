# n1 sleeps through its removal, and learns of it during a read. Its old copy must not count.
# k1: n3 n1 n2; after n1 has left: n3 n2 n4
cluster nodes=4 n=3
tick 3s
put n3 k1 old level=all
pause n1
partition n1 | n2 n3 n4
tick 5s
leave n1
tick 10s
owners k1
cut n3 -> n2
put n3 k1 new
heal
resume n1
tick 100us
get n1 k1 as=x
get n3 k1
---
     0.400 ms  all nodes hear each other
  3000.550 ms  n3 put k1 old: done (all, 3 of 3) after 0.550 ms
  5100.000 ms  n2 suspects n1, score 2.10
  5100.000 ms  n3 suspects n1, score 2.10
  5100.000 ms  n4 suspects n1, score 2.10
  6100.000 ms  n2 marks n1 down
  6100.000 ms  n3 marks n1 down
  6100.000 ms  n4 marks n1 down
  8001.650 ms  n2 lives in epoch 2
  8001.850 ms  n3 lives in epoch 2
  8001.850 ms  n4 lives in epoch 2
 10100.800 ms  n2 has read its data from the other owners
 10100.800 ms  n3 has read its data from the other owners
 10101.250 ms  n4 has read its data from the other owners
 10301.100 ms  n2 lives in epoch 3
 10301.300 ms  n3 lives in epoch 3
 10301.300 ms  n4 lives in epoch 3
k1 belongs to n3, n2, n4
 18001.100 ms  n3 put k1 new: done (quorum, 2 of 3) after 0.550 ms
 18001.100 ms  n1 was paused for 14901 ms beyond its heartbeat and suspects nobody
 18001.500 ms  n1 lives in epoch 3
 18010.950 ms  n1 get k1: new (quorum, 2 of 3) after 9.750 ms
 18011.350 ms  n3 get k1: new (quorum, 2 of 3) after 0.400 ms
