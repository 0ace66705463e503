# Only the two lost disks knew of the join. The members go on without the new node.
cluster nodes=4 members=3 hedge=10ms consent=500ms
power_cut n3
join n4 via=n1
tick 20ms
power_cut n2
crash n1
tick 2s
restart n1 empty
restart n2 empty
restart n3
tick 10s
put n1 color red
get n3 color
status n1
status n4
---
     0.400 ms  n1 hears n2, n2 hears n1
    12.100 ms  n1 lives in epoch 2
    12.300 ms  n2 lives in epoch 2
    12.500 ms  n4 hears n1 n2
    12.700 ms  n1 hears n4, n2 hears n4
  1012.100 ms  n4 marks n3 down
  2020.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  2112.100 ms  n4 suspects n1, score 2.10
  2112.100 ms  n4 suspects n2, score 2.10
  2521.100 ms  n1 lives in epoch 2
  2521.300 ms  n2 lives in epoch 2
  2521.300 ms  n3 lives in epoch 2
  3112.100 ms  n4 marks n1 down
  3112.100 ms  n4 marks n2 down
  4722.450 ms  n1 lives in epoch 3
  4722.450 ms  n1 has read its data from the other owners
  4722.650 ms  n2 lives in epoch 3
  4722.650 ms  n2 has read its data from the other owners
  4722.650 ms  n3 lives in epoch 3
  4921.100 ms  n1 lives in epoch 4
  4921.300 ms  n2 lives in epoch 4
  4921.300 ms  n3 lives in epoch 4
  5021.100 ms  n3 lives in epoch 5
  5021.300 ms  n1 lives in epoch 5
  5021.300 ms  n2 lives in epoch 5
 12020.550 ms  n1 put color red: done (quorum, 2 of 3) after 0.550 ms
 12020.950 ms  n3 get color: red (quorum, 2 of 3) after 0.400 ms
n1 runs, ready, epoch 5; sees n2 up, n3 up
n1 counts late answers 6, refused for a higher ballot 2
n4 runs, not ready, epoch 2; sees n1 down, n2 down, n3 down
