# Other nodes keep records for n2, but quorums count only owners. So n3 needs a majority of them to read
# its data again, and not n2.
cluster nodes=7 n=5 seed=1 handoff=neighbour
tick 1s
put n1 k v level=all
owners k
crash n2
tick 4s
crash n3
restart n3 empty
tick 10s
status n3
leave n2
tick 3min
status n3
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put k v: done (all, 5 of 5) after 0.550 ms
k belongs to n4, n7, n1, n6, n5
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n6 suspects n2, score 2.10
  3100.000 ms  n7 suspects n2, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n6 marks n2 down
  4100.000 ms  n7 marks n2 down
  5000.950 ms  n3 hears n1 n4 n5 n6 n7
  5001.150 ms  n1 hears n3, n4 hears n3, n5 hears n3, n6 hears n3, n7 hears n3
  6000.550 ms  n3 marks n2 down
  7002.550 ms  n3 has read its data from the other owners
n3 runs, ready, epoch 1; sees n1 up, n2 down, n4 up, n5 up, n6 up, n7 up
 15001.650 ms  n1 lives in epoch 2
 15001.850 ms  n3 lives in epoch 2
 15001.850 ms  n4 lives in epoch 2
 15001.850 ms  n5 lives in epoch 2
 15001.850 ms  n6 lives in epoch 2
 15001.850 ms  n7 lives in epoch 2
 17101.600 ms  n1 has read its data from the other owners
 18101.950 ms  n4 has read its data from the other owners
 18101.950 ms  n5 has read its data from the other owners
 18101.950 ms  n6 has read its data from the other owners
 18101.950 ms  n7 has read its data from the other owners
 18201.400 ms  n3 has read its data from the other owners
 18401.100 ms  n1 lives in epoch 3
 18401.300 ms  n3 lives in epoch 3
 18401.300 ms  n4 lives in epoch 3
 18401.300 ms  n5 lives in epoch 3
 18401.300 ms  n6 lives in epoch 3
 18401.300 ms  n7 lives in epoch 3
n3 runs, ready, epoch 3; sees n1 up, n4 up, n5 up, n6 up, n7 up
