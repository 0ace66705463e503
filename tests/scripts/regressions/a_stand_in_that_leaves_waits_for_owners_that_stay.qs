# The stand-ins leave while two owners that lack the write are down. Then the third loses its disk.
cluster nodes=5 n=3 sloppy=on w=one
tick 1s
partition n3 n5 | n1 n2 n4
tick 5s
put n2 apple red level=all
disk n3 low
disk n5 low
heal
tick 3s
leave n1 n4
tick 1s
partition n3 n5 | n1 n2 n4
tick 20s
disk n3 free
disk n5 free
tick 10s
crash n2
restart n2 empty
heal
tick 180s
get n3 apple level=all
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n5 suspects n1, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n2 marks n3 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n3 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n5 marks n1 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n5 marks n4 down
  6000.550 ms  n2 put apple red: done (all, 3 of 3) after 0.550 ms
  6100.400 ms  n1 hears n3 n5, n2 hears n3 n5, n3 hears n1 n2 n4, n4 hears n3 n5, n5 hears n1 n2 n4
  9001.650 ms  n2 lives in epoch 2
  9001.850 ms  n1 lives in epoch 2
  9001.850 ms  n3 lives in epoch 2
  9001.850 ms  n4 lives in epoch 2
  9001.850 ms  n5 lives in epoch 2
 12100.000 ms  n1 suspects n3, score 2.10
 12100.000 ms  n1 suspects n5, score 2.10
 12100.000 ms  n2 suspects n3, score 2.10
 12100.000 ms  n2 suspects n5, score 2.10
 12100.000 ms  n3 suspects n1, score 2.10
 12100.000 ms  n3 suspects n2, score 2.10
 12100.000 ms  n3 suspects n4, score 2.10
 12100.000 ms  n4 suspects n3, score 2.10
 12100.000 ms  n4 suspects n5, score 2.10
 12100.000 ms  n5 suspects n1, score 2.10
 12100.000 ms  n5 suspects n2, score 2.10
 12100.000 ms  n5 suspects n4, score 2.10
 13100.000 ms  n1 marks n3 down
 13100.000 ms  n1 marks n5 down
 13100.000 ms  n2 marks n3 down
 13100.000 ms  n2 marks n5 down
 13100.000 ms  n3 marks n1 down
 13100.000 ms  n3 marks n2 down
 13100.000 ms  n3 marks n4 down
 13100.000 ms  n4 marks n3 down
 13100.000 ms  n4 marks n5 down
 13100.000 ms  n5 marks n1 down
 13100.000 ms  n5 marks n2 down
 13100.000 ms  n5 marks n4 down
 40000.950 ms  n2 lives in epoch 2
 40000.950 ms  n2 hears n1 n4
 40001.150 ms  n1 hears n2, n4 hears n2
 40100.400 ms  n1 hears n3 n5, n3 hears n1 n2 n4, n4 hears n3 n5, n5 hears n1 n2 n4
 40100.600 ms  n2 hears n3 n5
 42002.750 ms  n2 has read its data from the other owners
 42901.150 ms  n3 has read its data from the other owners
 42901.150 ms  n5 has read its data from the other owners
 43901.100 ms  n1 lives in epoch 3
 43901.300 ms  n2 lives in epoch 3
 43901.300 ms  n3 lives in epoch 3
 43901.300 ms  n5 lives in epoch 3
 44000.400 ms  n4 lives in epoch 3
 46000.000 ms  n1 suspects n2, score 2.10
 46000.000 ms  n1 suspects n3, score 2.10
 46000.000 ms  n1 suspects n5, score 2.10
 46000.000 ms  n4 suspects n2, score 2.10
 46000.000 ms  n4 suspects n3, score 2.10
 46000.000 ms  n4 suspects n5, score 2.10
 47000.000 ms  n1 marks n2 down
 47000.000 ms  n1 marks n3 down
 47000.000 ms  n1 marks n5 down
 47000.000 ms  n4 marks n2 down
 47000.000 ms  n4 marks n3 down
 47000.000 ms  n4 marks n5 down
220000.950 ms  n3 get apple: red (all, 3 of 3) after 0.400 ms
