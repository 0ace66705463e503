# All nodes that gave up the keyspace lose their disks. They must not create it after all.
cluster nodes=5 seed=3 write_timeout=1s consent=500ms
tick 300ms
keyspace n2 s conflict=pn_counter
crash n5
restart n5 empty
tick 700ms
partition n1 n5 | n2 n3 n4
tick 2s
tick 3100ms
crash n3
crash n4
restart n4 empty
crash n2
restart n2 empty
restart n3 empty
heal
tick 2s
tick 1s
add n2 s2 4
---
     0.400 ms  all nodes hear each other
   300.200 ms  n5 hears n1 n2 n3 n4
   300.200 ms  n1 learns that n5 does not hear it
   300.200 ms  n2 learns that n5 does not hear it
   300.200 ms  n3 learns that n5 does not hear it
   300.200 ms  n4 learns that n5 does not hear it
   300.400 ms  n1 hears n5, n2 hears n5, n3 hears n5, n4 hears n5
   301.100 ms  n2 lives in epoch 2
   301.300 ms  n1 lives in epoch 2
   301.300 ms  n3 lives in epoch 2
   301.300 ms  n4 lives in epoch 2
   301.300 ms  n5 lives in epoch 2
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n5, score 2.10
  3100.000 ms  n4 suspects n1, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n5 suspects n3, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n5 down
  4100.000 ms  n4 marks n1 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n5 marks n3 down
  4100.000 ms  n5 marks n4 down
  4301.100 ms  n2 lives in epoch 3
  4301.300 ms  n3 lives in epoch 3
  4301.300 ms  n4 lives in epoch 3
  6100.400 ms  n2 learns that n3 does not hear it
  6100.400 ms  n2 learns that n4 does not hear it
  6100.400 ms  n3 learns that n2 does not hear it
  6100.400 ms  n3 learns that n4 does not hear it
  6100.400 ms  n4 learns that n2 does not hear it
  6100.400 ms  n4 learns that n3 does not hear it
  6100.400 ms  n2 hears n3 n4, n3 hears n2 n4, n4 hears n2 n3
  6200.400 ms  n1 hears n2 n3 n4, n5 hears n2 n3 n4
  6200.400 ms  n4 lives in epoch 2
  6200.400 ms  n4 hears n1 n5
  6200.400 ms  n2 lives in epoch 2
  6200.400 ms  n2 hears n1 n5
  6200.400 ms  n3 lives in epoch 2
  6200.400 ms  n3 hears n1 n5
  6801.200 ms  n2 lives in epoch 3
  6801.400 ms  n1 lives in epoch 3
  6801.400 ms  n3 lives in epoch 3
  6801.400 ms  n4 lives in epoch 3
  6801.400 ms  n5 lives in epoch 3
  8602.600 ms  n3 lives in epoch 4
  8602.800 ms  n1 lives in epoch 4
  8602.800 ms  n2 lives in epoch 4
  8602.800 ms  n4 lives in epoch 4
  8602.800 ms  n5 lives in epoch 4
  8702.100 ms  n4 lives in epoch 5
  8702.100 ms  n4 has read its data from the other owners
  8702.300 ms  n1 lives in epoch 5
  8702.300 ms  n2 lives in epoch 5
  8702.300 ms  n2 has read its data from the other owners
  8702.300 ms  n3 lives in epoch 5
  8702.300 ms  n3 has read its data from the other owners
  8702.300 ms  n5 lives in epoch 5
  8702.300 ms  n5 has read its data from the other owners
  8901.100 ms  n1 lives in epoch 6
  8901.300 ms  n2 lives in epoch 6
  8901.300 ms  n3 lives in epoch 6
  8901.300 ms  n4 lives in epoch 6
  8901.300 ms  n5 lives in epoch 6
  9001.100 ms  n5 lives in epoch 7
  9001.300 ms  n1 lives in epoch 7
  9001.300 ms  n2 lives in epoch 7
  9001.300 ms  n3 lives in epoch 7
  9001.300 ms  n4 lives in epoch 7
  9100.000 ms  n2 add s2 4: not done after 0.000 ms: not a valid change for this key: the lww resolver takes no increment: put a value, or choose crdt with a counter type
