# A read has shown `new` after a slow repair of a leaving owner. No later one shows `old`.
cluster nodes=4 n=3 seed=1
tick 1s
put n2 a old level=all
cut n4 -> n2
cut n4 -> n3
put n4 a new &
tick 1ms
crash n4
heal
restart n4
tick 1s
cut n4 -> n3
get n4 a &
tick 0.5ms
disk n2 slow=4s
tick 1ms
disk n2 slow=0ms
cut n4 -> n1
cut n4 -> n2
cut n3 -> n4
cut n1 -> n4
leave n2 via=n3
tick 4100ms
heal
tick 5s
crash n4
get n3 a
get n1 a
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n2 put a old: done (all, 3 of 3) after 0.550 ms
  1001.550 ms  n4 put a new: unknown after 1.000 ms: the connection to the coordinator is down
  1001.950 ms  n4 hears n1 n2 n3
  1002.150 ms  n1 hears n4, n2 hears n4, n3 hears n4
  2004.150 ms  n3 lives in epoch 2
  2004.350 ms  n1 lives in epoch 2
  2004.350 ms  n2 lives in epoch 2
  4001.550 ms  n4 suspects n1, score 2.00
  4001.550 ms  n4 suspects n3, score 2.00
  4100.000 ms  n1 suspects n4, score 2.10
  4100.000 ms  n2 suspects n4, score 2.10
  4100.000 ms  n3 suspects n4, score 2.10
  5001.550 ms  n4 marks n1 down
  5001.550 ms  n4 marks n3 down
  5100.000 ms  n1 marks n4 down
  5100.000 ms  n2 marks n4 down
  5100.000 ms  n3 marks n4 down
  5200.200 ms  n4 learns that n2 does not hear it
  6002.500 ms  n4 get a: new (quorum, 2 of 3) after 4000.950 ms
  6200.600 ms  n4 lives in epoch 2
  6201.400 ms  n4 has read its data from the other owners
  6201.750 ms  n1 hears n4, n2 hears n4, n3 hears n4
  6201.950 ms  n4 hears n1 n2 n3
  6501.300 ms  n1 has read its data from the other owners
  7000.400 ms  n3 has read its data from the other owners
  7201.100 ms  n1 lives in epoch 3
  7201.300 ms  n3 lives in epoch 3
  7201.300 ms  n4 lives in epoch 3
  7300.400 ms  n2 lives in epoch 3
  9200.000 ms  n2 suspects n4, score 2.10
  9300.000 ms  n2 suspects n1, score 2.10
  9300.000 ms  n2 suspects n3, score 2.10
 10200.000 ms  n2 marks n4 down
 10300.000 ms  n2 marks n1 down
 10300.000 ms  n2 marks n3 down
 11155.550 ms  n3 get a: new (quorum, 2 of 3) after 52.500 ms
 11210.400 ms  n1 get a: new (quorum, 2 of 3) after 54.850 ms
