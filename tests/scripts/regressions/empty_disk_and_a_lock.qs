# The empty n1 must wait for the swap that its lost disk accepted, although n2 is new, too.
cluster nodes=5 n=3 linearizable=k consent=500ms
tick 1s
put n4 k1 free as=v0
partition n2 | n5
crash n2
tick 2s
restart n2 empty
tick 10s
cut n4 -> n3
put n4 k1 ann context=v0 &
tick 300us
hold n4 -> n2
tick 2ms
crash n1
tick 1ms
restart n1 empty
tick 20ms
release n4 -> n2
tick 3s
partition n2 | n1 n3 n4 n5
tick 5s
put n3 k1 bob context=v0
heal
tick 30s
get n4 k1
stored n2 k1
---
     0.400 ms  all nodes hear each other
  1001.100 ms  n4 put k1 free: done (quorum, 2 of 3) after 1.100 ms
  3001.500 ms  n2 hears n1 n3 n4
  3001.700 ms  n1 hears n2, n3 hears n2, n4 hears n2
  3100.000 ms  n5 suspects n2, score 2.10
  4001.100 ms  n2 marks n5 down
  4100.000 ms  n5 marks n2 down
 13004.800 ms  n1 hears n2 n3 n4 n5
 13005.000 ms  n2 hears n1, n3 hears n1, n4 hears n1, n5 hears n1
 13024.750 ms  n4 put k1 ann: done (quorum, 2 of 3) after 23.650 ms
 15100.000 ms  n3 suspects n4, score 2.10
 15105.500 ms  n1 lives in epoch 2
 15105.500 ms  n1 has read its data from the other owners
 15105.700 ms  n2 lives in epoch 2
 15105.700 ms  n3 lives in epoch 2
 15105.700 ms  n4 lives in epoch 2
 15105.700 ms  n5 lives in epoch 2
 16100.000 ms  n3 marks n4 down
 16200.200 ms  n4 learns that n3 does not hear it
 18001.100 ms  n2 suspects n3, score 2.00
 18001.100 ms  n2 suspects n4, score 2.00
 18004.400 ms  n1 suspects n2, score 2.00
 18100.000 ms  n3 suspects n2, score 2.10
 18100.000 ms  n4 suspects n2, score 2.10
 18101.100 ms  n2 suspects n1, score 2.10
 19001.100 ms  n2 marks n3 down
 19001.100 ms  n2 marks n4 down
 19004.400 ms  n1 marks n2 down
 19100.000 ms  n3 marks n2 down
 19100.000 ms  n4 marks n2 down
 19101.100 ms  n2 marks n1 down
 21024.400 ms  n3 put k1 bob: not done after 0.000 ms: acknowledged writes may have been lost with the data of n1, n2. Linearizable keys that may have gone back are refused until an operator runs `quorate cluster recover`
 21100.200 ms  n3 hears n4
 21100.400 ms  n4 hears n3, n5 hears n2
 21100.600 ms  n2 hears n5
 21101.300 ms  n3 hears n2, n4 hears n2
 21101.500 ms  n2 hears n3 n4
 21101.950 ms  n2 has read its data from the other owners
 21104.600 ms  n2 hears n1
 21104.800 ms  n1 hears n2
 21301.100 ms  n5 lives in epoch 3
 21301.300 ms  n1 lives in epoch 3
 21301.300 ms  n2 lives in epoch 3
 21301.300 ms  n3 lives in epoch 3
 21301.300 ms  n4 lives in epoch 3
 23701.700 ms  n4 has read its data from the other owners
 23701.700 ms  n5 has read its data from the other owners
 23702.150 ms  n3 has read its data from the other owners
 23901.700 ms  n1 has read its data from the other owners
 23905.000 ms  n2 has read its data from the other owners
 24005.500 ms  n1 lives in epoch 4
 24005.700 ms  n2 lives in epoch 4
 24005.700 ms  n3 lives in epoch 4
 24005.700 ms  n4 lives in epoch 4
 24005.700 ms  n5 lives in epoch 4
 51036.100 ms  n4 get k1: ann (quorum, 2 of 3) after 11.700 ms
n2 holds k1: ann (n4 at 13001.650 ms); record 01d9
