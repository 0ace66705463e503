# Three of five disks are lost while a keyspace is being created. Its next step lacks a majority,
# and is proposed again and again. That must not outbid the recovery that admits the disks.
cluster nodes=5 write_timeout=300ms consent=2500ms
tick 8ms
crash n4
keyspace n1 s linearizable
crash n3
tick 2s
restart n3 empty
crash n5
tick 2s
crash n1
tick 2s
restart n1 empty
restart n4 empty
restart n5
tick 12s
put n1 k1 v
tick 10ms
expect n1 holds k1 v
---
     0.400 ms  all nodes hear each other
     9.100 ms  n1 lives in epoch 2
     9.300 ms  n2 lives in epoch 2
     9.300 ms  n5 lives in epoch 2
  2008.400 ms  n3 lives in epoch 2
  2008.400 ms  n3 hears n1 n2
  2008.600 ms  n1 hears n3, n2 hears n3
  2100.000 ms  n1 suspects n4, score 2.10
  2100.000 ms  n2 suspects n4, score 2.10
  3008.000 ms  n3 marks n4 down
  3008.000 ms  n3 marks n5 down
  3100.000 ms  n1 marks n4 down
  3100.000 ms  n2 marks n4 down
  4100.000 ms  n2 suspects n5, score 2.10
  5100.000 ms  n2 marks n5 down
  6008.000 ms  n3 suspects n1, score 2.01
  6008.400 ms  n3 hears n1 n4 n5
  6008.400 ms  n1 lives in epoch 2
  6008.400 ms  n1 hears n2 n3 n4 n5, n4 hears n1
  6008.400 ms  n4 lives in epoch 2
  6008.400 ms  n4 hears n2 n3 n5, n5 hears n1 n2 n3 n4
  6008.600 ms  n2 hears n1 n4 n5
  7809.100 ms  n1 lives in epoch 3
  7809.300 ms  n2 lives in epoch 3
  7809.300 ms  n3 lives in epoch 3
  7809.300 ms  n4 lives in epoch 3
  7809.300 ms  n5 lives in epoch 3
  8609.100 ms  n4 lives in epoch 4
  8609.300 ms  n1 lives in epoch 4
  8609.300 ms  n2 lives in epoch 4
  8609.300 ms  n3 lives in epoch 4
  8609.300 ms  n5 lives in epoch 4
  8710.200 ms  n1 lives in epoch 5
  8710.200 ms  n1 has read its data from the other owners
  8710.400 ms  n2 lives in epoch 5
  8710.400 ms  n3 lives in epoch 5
  8710.400 ms  n3 has read its data from the other owners
  8710.400 ms  n4 lives in epoch 5
  8710.400 ms  n4 has read its data from the other owners
  8710.400 ms  n5 lives in epoch 5
  8909.100 ms  n1 lives in epoch 6
  8909.300 ms  n2 lives in epoch 6
  8909.300 ms  n3 lives in epoch 6
  8909.300 ms  n4 lives in epoch 6
  8909.300 ms  n5 lives in epoch 6
 10009.100 ms  n5 lives in epoch 7
 10009.300 ms  n1 lives in epoch 7
 10009.300 ms  n2 lives in epoch 7
 10009.300 ms  n3 lives in epoch 7
 10009.300 ms  n4 lives in epoch 7
 18008.550 ms  n1 put k1 v: done (quorum, 2 of 3) after 0.550 ms
