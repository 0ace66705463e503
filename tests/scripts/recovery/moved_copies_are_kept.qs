# A key moves from n6, n5 and n4 to n1, n2 and n3, and is written while n4 is down. Then n5 and n6
# are lost. The recovery replaces the move, and still reads what that has left on the survivors.

cluster nodes=9 seed=1 partitioning=ranges partitioning.splits=["x"] order.1="n1 2s rebalance 200ms" order.2="n1 9s recover n5 n6"
tick 1500ms
put n1 a old-a
put n1 b old-b
put n1 c old-c
put n1 d old-d
put n1 e old-e
put n1 f old-f
put n1 g old-g
put n1 h old-h
put n1 i old-i
put n1 j old-j
put n1 k old-k
put n1 l old-l
tick 1500ms
crash n4
put n6 a new-a
tick 100ms
expect n1 holds a new-a
crash n5
crash n6
tick 1s
restart n4
tick 25s
get n1 a
---
     0.400 ms  all nodes hear each other
  1500.550 ms  n1 put a old-a: done (quorum, 2 of 3) after 0.550 ms
  1501.100 ms  n1 put b old-b: done (quorum, 2 of 3) after 0.550 ms
  1501.650 ms  n1 put c old-c: done (quorum, 2 of 3) after 0.550 ms
  1502.200 ms  n1 put d old-d: done (quorum, 2 of 3) after 0.550 ms
  1502.750 ms  n1 put e old-e: done (quorum, 2 of 3) after 0.550 ms
  1503.300 ms  n1 put f old-f: done (quorum, 2 of 3) after 0.550 ms
  1503.850 ms  n1 put g old-g: done (quorum, 2 of 3) after 0.550 ms
  1504.400 ms  n1 put h old-h: done (quorum, 2 of 3) after 0.550 ms
  1504.950 ms  n1 put i old-i: done (quorum, 2 of 3) after 0.550 ms
  1505.500 ms  n1 put j old-j: done (quorum, 2 of 3) after 0.550 ms
  1506.050 ms  n1 put k old-k: done (quorum, 2 of 3) after 0.550 ms
  1506.600 ms  n1 put l old-l: done (quorum, 2 of 3) after 0.550 ms
  2401.100 ms  n1 lives in epoch 2
  2401.300 ms  n2 lives in epoch 2
  2401.300 ms  n3 lives in epoch 2
  2401.300 ms  n4 lives in epoch 2
  2401.300 ms  n5 lives in epoch 2
  2401.300 ms  n6 lives in epoch 2
  2401.300 ms  n7 lives in epoch 2
  2401.300 ms  n8 lives in epoch 2
  2401.300 ms  n9 lives in epoch 2
  3007.150 ms  n6 put a new-a: done (quorum, 2 of 3) after 0.550 ms
  4107.550 ms  n4 hears n1 n2 n3 n7 n8 n9
  4107.750 ms  n1 hears n4, n2 hears n4, n3 hears n4, n7 hears n4, n8 hears n4, n9 hears n4
  5107.150 ms  n4 marks n5 down
  5107.150 ms  n4 marks n6 down
  5200.000 ms  n1 suspects n5, score 2.10
  5200.000 ms  n1 suspects n6, score 2.10
  5200.000 ms  n2 suspects n5, score 2.10
  5200.000 ms  n2 suspects n6, score 2.10
  5200.000 ms  n3 suspects n5, score 2.10
  5200.000 ms  n3 suspects n6, score 2.10
  5200.000 ms  n7 suspects n5, score 2.10
  5200.000 ms  n7 suspects n6, score 2.10
  5200.000 ms  n8 suspects n5, score 2.10
  5200.000 ms  n8 suspects n6, score 2.10
  5200.000 ms  n9 suspects n5, score 2.10
  5200.000 ms  n9 suspects n6, score 2.10
  6200.000 ms  n1 marks n5 down
  6200.000 ms  n1 marks n6 down
  6200.000 ms  n2 marks n5 down
  6200.000 ms  n2 marks n6 down
  6200.000 ms  n3 marks n5 down
  6200.000 ms  n3 marks n6 down
  6200.000 ms  n7 marks n5 down
  6200.000 ms  n7 marks n6 down
  6200.000 ms  n8 marks n5 down
  6200.000 ms  n8 marks n6 down
  6200.000 ms  n9 marks n5 down
  6200.000 ms  n9 marks n6 down
  9001.100 ms  n1 lives in epoch 3
  9001.300 ms  n2 lives in epoch 3
  9001.300 ms  n3 lives in epoch 3
  9001.300 ms  n4 lives in epoch 3
  9001.300 ms  n7 lives in epoch 3
  9001.300 ms  n8 lives in epoch 3
  9001.300 ms  n9 lives in epoch 3
 11410.650 ms  n7 has read its data from the other owners
 11410.650 ms  n8 has read its data from the other owners
 11601.100 ms  n1 lives in epoch 4
 11601.300 ms  n2 lives in epoch 4
 11601.300 ms  n3 lives in epoch 4
 11601.300 ms  n4 lives in epoch 4
 11601.300 ms  n7 lives in epoch 4
 11601.300 ms  n8 lives in epoch 4
 11601.300 ms  n9 lives in epoch 4
 29107.550 ms  n1 get a: new-a (quorum, 2 of 3) after 0.400 ms
