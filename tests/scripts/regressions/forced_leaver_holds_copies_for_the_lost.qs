# A leaver could not hand its copies back, since two of their owners were lost and left with it.
cluster nodes=8 n=3 sloppy=on
tick 1s
crash n2
crash n3
tick 5s
put n1 k5 x
put n1 k21 x
put n1 k23 x
put n1 k25 x
put n1 k36 x
force_leave n2 n3 n4
tick 20s
get n1 k5
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n5 suspects n3, score 2.10
  3100.000 ms  n6 suspects n2, score 2.10
  3100.000 ms  n6 suspects n3, score 2.10
  3100.000 ms  n7 suspects n2, score 2.10
  3100.000 ms  n7 suspects n3, score 2.10
  3100.000 ms  n8 suspects n2, score 2.10
  3100.000 ms  n8 suspects n3, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n3 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n5 marks n3 down
  4100.000 ms  n6 marks n2 down
  4100.000 ms  n6 marks n3 down
  4100.000 ms  n7 marks n2 down
  4100.000 ms  n7 marks n3 down
  4100.000 ms  n8 marks n2 down
  4100.000 ms  n8 marks n3 down
  6000.550 ms  n1 put k5 x: done (quorum, 2 of 3) after 0.550 ms
  6001.100 ms  n1 put k21 x: done (quorum, 2 of 3) after 0.550 ms
  6001.650 ms  n1 put k23 x: done (quorum, 2 of 3) after 0.550 ms
  6002.200 ms  n1 put k25 x: done (quorum, 2 of 3) after 0.550 ms
  6002.750 ms  n1 put k36 x: done (quorum, 2 of 3) after 0.550 ms
  6003.850 ms  n1 lives in epoch 2
  6004.050 ms  n4 lives in epoch 2
  6004.050 ms  n5 lives in epoch 2
  6004.050 ms  n6 lives in epoch 2
  6004.050 ms  n7 lives in epoch 2
  6004.050 ms  n8 lives in epoch 2
  8702.000 ms  n1 has read its data from the other owners
  9801.600 ms  n5 has read its data from the other owners
  9801.600 ms  n6 has read its data from the other owners
  9801.600 ms  n8 has read its data from the other owners
  9801.600 ms  n7 has read its data from the other owners
 10101.100 ms  n1 lives in epoch 3
 10101.300 ms  n5 lives in epoch 3
 10101.300 ms  n6 lives in epoch 3
 10101.300 ms  n7 lives in epoch 3
 10101.300 ms  n8 lives in epoch 3
 10200.400 ms  n4 lives in epoch 3
 12200.000 ms  n4 suspects n1, score 2.10
 12200.000 ms  n4 suspects n5, score 2.10
 12200.000 ms  n4 suspects n6, score 2.10
 12200.000 ms  n4 suspects n7, score 2.10
 12200.000 ms  n4 suspects n8, score 2.10
 13200.000 ms  n4 marks n1 down
 13200.000 ms  n4 marks n5 down
 13200.000 ms  n4 marks n6 down
 13200.000 ms  n4 marks n7 down
 13200.000 ms  n4 marks n8 down
 26003.150 ms  n1 get k5: x (quorum, 2 of 3) after 0.400 ms
