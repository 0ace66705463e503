# n1 and n3 have promised for the end of the leave, and are no majority without the empty n2.
# Two copies of some ranges are lost then, so it still takes force.
cluster nodes=4 n=3
tick 1s
put n1 k v level=all
crash n4
tick 5s
leave n4
tick 2650ms
crash n2
tick 5s
restart n2 empty
tick 20s
force_leave n4
tick 10s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put k v: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n4 down
  6001.650 ms  n1 lives in epoch 2
  6001.850 ms  n2 lives in epoch 2
  6001.850 ms  n3 lives in epoch 2
  8500.800 ms  n1 has read its data from the other owners
  8500.800 ms  n2 has read its data from the other owners
  8501.250 ms  n3 has read its data from the other owners
 10700.000 ms  n1 suspects n2, score 2.10
 10700.000 ms  n3 suspects n2, score 2.10
 11700.000 ms  n1 marks n2 down
 11700.000 ms  n3 marks n2 down
 13650.950 ms  n2 lives in epoch 2
 13650.950 ms  n2 hears n1 n3
 13651.150 ms  n1 hears n2, n3 hears n2
 14650.550 ms  n2 marks n4 down
 16201.100 ms  n1 lives in epoch 3
 16201.300 ms  n2 lives in epoch 3
 16201.300 ms  n3 lives in epoch 3
 33651.650 ms  n1 lives in epoch 4
 33651.850 ms  n2 lives in epoch 4
 33651.850 ms  n3 lives in epoch 4
 36100.800 ms  n1 has read its data from the other owners
 36100.800 ms  n3 has read its data from the other owners
 36550.550 ms  n2 has read its data from the other owners
 36801.100 ms  n1 lives in epoch 5
 36801.300 ms  n2 lives in epoch 5
 36801.300 ms  n3 lives in epoch 5
 43650.950 ms  n1 get k: v (all, 3 of 3) after 0.400 ms
