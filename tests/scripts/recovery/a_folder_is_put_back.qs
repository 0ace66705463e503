# n3 misses a write, and n1 and n2 refill empty disks from it. Then n1 gets its folder back. Before
# the loss ends the owners read each other, so n2 and n3 do not overrule that write.

cluster nodes=5 n=3 linearizable=k consent=20s
tick 1s
owners k1
put n4 k1 old
crash n3
put n4 k1 new
crash n1
crash n2
disk n1 snapshot
tick 1s
restart n3
restart n1 empty
restart n2 empty
tick 6s
expect n2 holds k1 old
crash n1
tick 1s
restart n1 image
tick 15s
crash n1
tick 5s
get n4 k1
expect n2 holds k1 new
---
     0.400 ms  all nodes hear each other
k1 belongs to n3, n1, n2
  1001.100 ms  n4 put k1 old: done (quorum, 2 of 3) after 1.100 ms
  1002.200 ms  n4 put k1 new: done (quorum, 2 of 3) after 1.100 ms
  2002.600 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5
  2002.800 ms  n4 hears n3 n1 n2, n5 hears n3 n1 n2
  4104.650 ms  n1 lives in epoch 2
  4104.650 ms  n1 has read its data from the other owners
  4104.850 ms  n2 lives in epoch 2
  4104.850 ms  n2 has read its data from the other owners
  4104.850 ms  n3 lives in epoch 2
  4104.850 ms  n4 lives in epoch 2
  4104.850 ms  n5 lives in epoch 2
  9002.400 ms  n1 finds that its disk has gone back
  9002.600 ms  n2 hears n1, n3 hears n1
  9002.600 ms  n1 lives in epoch 2
  9002.600 ms  n1 hears n2 n3 n4 n5
  9002.800 ms  n4 hears n1, n5 hears n1
 11004.900 ms  n1 has read its data from the other owners
 20001.100 ms  n5 lives in epoch 3
 20001.300 ms  n1 lives in epoch 3
 20001.300 ms  n2 lives in epoch 3
 20001.300 ms  n3 lives in epoch 3
 20001.300 ms  n4 lives in epoch 3
 22402.800 ms  n4 has read its data from the other owners
 22402.800 ms  n5 has read its data from the other owners
 22403.200 ms  n3 has read its data from the other owners
 22602.600 ms  n2 has read its data from the other owners
 22602.600 ms  n1 has read its data from the other owners
 22803.300 ms  n1 lives in epoch 4
 22803.500 ms  n2 lives in epoch 4
 22803.500 ms  n3 lives in epoch 4
 22803.500 ms  n4 lives in epoch 4
 22803.500 ms  n5 lives in epoch 4
 26100.000 ms  n4 suspects n1, score 2.10
 26100.000 ms  n5 suspects n1, score 2.10
 26102.200 ms  n3 suspects n1, score 2.10
 26102.200 ms  n2 suspects n1, score 2.10
 27100.000 ms  n4 marks n1 down
 27100.000 ms  n5 marks n1 down
 27102.200 ms  n3 marks n1 down
 27102.200 ms  n2 marks n1 down
 29011.100 ms  n4 get k1: new (quorum, 2 of 3) after 8.900 ms
