# After a recovery both remaining founders lose their disks. Their search finds the member that joined later.
cluster nodes=5 members=4 found=auto order.1="n1 9s recover n3 n4" consent=500ms
put n4 color red
join n5
tick 5s
crash n3
crash n4
tick 8s
crash n2
restart n2 empty
crash n1
restart n1 empty
tick 6s
get n2 color level=all
---
     0.400 ms  n1 hears n2 n3 n4, n2 hears n1 n3 n4, n3 hears n1 n2 n4, n4 hears n1 n2 n3
     0.950 ms  n4 put color red: done (quorum, 2 of 3) after 0.950 ms
     2.050 ms  n1 lives in epoch 2
     2.250 ms  n2 lives in epoch 2
     2.250 ms  n3 lives in epoch 2
     2.250 ms  n4 lives in epoch 2
     2.450 ms  n5 hears n1 n2 n3 n4
     2.650 ms  n1 hears n5, n2 hears n5, n3 hears n5, n4 hears n5
  2003.650 ms  n5 has read its data from the other owners
  2201.100 ms  n1 lives in epoch 3
  2201.300 ms  n2 lives in epoch 3
  2201.300 ms  n3 lives in epoch 3
  2201.300 ms  n4 lives in epoch 3
  2201.300 ms  n5 lives in epoch 3
  7002.050 ms  n5 suspects n3, score 2.00
  7002.050 ms  n5 suspects n4, score 2.00
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n1 suspects n4, score 2.10
  7100.000 ms  n2 suspects n3, score 2.10
  7100.000 ms  n2 suspects n4, score 2.10
  8002.050 ms  n5 marks n3 down
  8002.050 ms  n5 marks n4 down
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n1 marks n4 down
  8100.000 ms  n2 marks n3 down
  8100.000 ms  n2 marks n4 down
  9001.100 ms  n1 lives in epoch 4
  9001.300 ms  n2 lives in epoch 4
  9001.300 ms  n5 lives in epoch 4
 11403.050 ms  n2 has read its data from the other owners
 11403.300 ms  n5 has read its data from the other owners
 11403.500 ms  n1 has read its data from the other owners
 11601.100 ms  n1 lives in epoch 5
 11601.300 ms  n2 lives in epoch 5
 11601.300 ms  n5 lives in epoch 5
 13101.350 ms  n1 hears n2 n5, n2 hears n1 n5
 13101.550 ms  n5 hears n2 n1
 13502.050 ms  n1 lives in epoch 6
 13502.250 ms  n2 lives in epoch 6
 13502.250 ms  n5 lives in epoch 6
 15802.050 ms  n1 lives in epoch 7
 15802.050 ms  n1 has read its data from the other owners
 15802.250 ms  n2 lives in epoch 7
 15802.250 ms  n2 has read its data from the other owners
 15802.250 ms  n5 lives in epoch 7
 16002.050 ms  n1 lives in epoch 8
 16002.250 ms  n2 lives in epoch 8
 16002.250 ms  n5 lives in epoch 8
 16303.150 ms  n5 lives in epoch 9
 16303.350 ms  n1 lives in epoch 9
 16303.350 ms  n2 lives in epoch 9
 19001.350 ms  n2 get color: red (all, 3 of 3) after 0.400 ms
