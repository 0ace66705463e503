# A low id moves a slot from its owner to its stand-in. The last read finds `new`.
cluster nodes=6 members=4 n=3 sloppy=on partitioning=hash_slots
tick 1s
join n6
tick 20s
owners k11
put n1 k11 old level=all
partition n6 n3 | n2 n4 n1
tick 5s
put n3 k11 new
disk n2 low
disk n4 low
heal
tick 2s
join n5
tick 60s
owners k11
crash n6
disk n2 free
disk n4 free
restart n6 empty
tick 200s
get n2 k11 level=all
---
     0.400 ms  n1 hears n2 n3 n4, n2 hears n1 n3 n4, n3 hears n1 n2 n4, n4 hears n1 n2 n3
  1001.100 ms  n1 lives in epoch 2
  1001.300 ms  n2 lives in epoch 2
  1001.300 ms  n3 lives in epoch 2
  1001.300 ms  n4 lives in epoch 2
  1001.500 ms  n6 hears n1 n2 n3 n4
  1001.700 ms  n1 hears n6, n2 hears n6, n3 hears n6, n4 hears n6
  3002.700 ms  n6 has read its data from the other owners
  3301.100 ms  n1 lives in epoch 3
  3301.300 ms  n2 lives in epoch 3
  3301.300 ms  n3 lives in epoch 3
  3301.300 ms  n4 lives in epoch 3
  3301.300 ms  n6 lives in epoch 3
k11 belongs to n4, n2, n3
 21000.550 ms  n1 put k11 old: done (all, 3 of 3) after 0.550 ms
 23000.000 ms  n1 suspects n6, score 2.10
 23000.000 ms  n2 suspects n6, score 2.10
 23000.000 ms  n4 suspects n6, score 2.10
 23001.100 ms  n6 suspects n1, score 2.00
 23001.100 ms  n6 suspects n2, score 2.00
 23001.100 ms  n6 suspects n4, score 2.00
 23100.000 ms  n1 suspects n3, score 2.10
 23100.000 ms  n2 suspects n3, score 2.10
 23100.000 ms  n3 suspects n1, score 2.10
 23100.000 ms  n3 suspects n2, score 2.10
 23100.000 ms  n3 suspects n4, score 2.10
 23100.000 ms  n4 suspects n3, score 2.10
 24000.000 ms  n1 marks n6 down
 24000.000 ms  n2 marks n6 down
 24000.000 ms  n4 marks n6 down
 24001.100 ms  n6 marks n1 down
 24001.100 ms  n6 marks n2 down
 24001.100 ms  n6 marks n4 down
 24100.000 ms  n1 marks n3 down
 24100.000 ms  n2 marks n3 down
 24100.000 ms  n3 marks n1 down
 24100.000 ms  n3 marks n2 down
 24100.000 ms  n3 marks n4 down
 24100.000 ms  n4 marks n3 down
 26001.100 ms  n3 put k11 new: done (quorum, 2 of 3) after 0.550 ms
 26100.400 ms  n1 hears n3, n2 hears n3, n3 hears n1 n2 n4, n4 hears n3
 26101.300 ms  n1 hears n6, n2 hears n6, n4 hears n6
 26101.500 ms  n6 hears n1 n2 n4
 28002.200 ms  n1 lives in epoch 4
 28002.400 ms  n2 lives in epoch 4
 28002.400 ms  n3 lives in epoch 4
 28002.400 ms  n4 lives in epoch 4
 28002.400 ms  n6 lives in epoch 4
 28002.600 ms  n5 hears n1 n2 n3 n4 n6
 28002.800 ms  n1 hears n5, n2 hears n5, n3 hears n5, n4 hears n5, n6 hears n5
 30004.200 ms  n5 has read its data from the other owners
 30404.000 ms  n1 has read its data from the other owners
 30404.000 ms  n2 has read its data from the other owners
 30404.000 ms  n4 has read its data from the other owners
 30404.000 ms  n3 has read its data from the other owners
 30404.900 ms  n6 has read its data from the other owners
k11 belongs to n4, n2, n3
 88001.500 ms  n6 hears n1 n2 n3 n4 n5
 88001.700 ms  n1 hears n6, n2 hears n6, n3 hears n6, n4 hears n6, n5 hears n6
 90005.100 ms  n6 has read its data from the other owners
 90201.100 ms  n1 lives in epoch 5
 90201.300 ms  n2 lives in epoch 5
 90201.300 ms  n3 lives in epoch 5
 90201.300 ms  n4 lives in epoch 5
 90201.300 ms  n5 lives in epoch 5
 90201.300 ms  n6 lives in epoch 5
288001.500 ms  n2 get k11: new (all, 3 of 3) after 0.400 ms
