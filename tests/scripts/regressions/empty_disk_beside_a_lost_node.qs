# n5 is lost, and so is the disk of n4. Some writes may be only on n5, so the change waits until it is
# forced.
cluster nodes=5 n=3 heartbeat=1s gossip=1s judge=1s
tick 1s
put n1 k1 red
put n1 k2 red
put n1 k3 red
put n1 k4 red
crash n5
crash n4
restart n4 empty
leave n5
tick 2min
force_leave n5
tick 40s
get n1 k1
get n1 k2
get n1 k3
get n1 k4
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put k1 red: done (quorum, 2 of 3) after 0.550 ms
  1001.100 ms  n1 put k2 red: done (quorum, 2 of 3) after 0.550 ms
  1001.650 ms  n1 put k3 red: done (quorum, 2 of 3) after 0.550 ms
  1002.200 ms  n1 put k4 red: done (quorum, 2 of 3) after 0.550 ms
  1002.600 ms  n4 hears n1 n2 n3
  1002.800 ms  n1 hears n4, n2 hears n4, n3 hears n4
  1003.300 ms  n1 lives in epoch 2
  1003.500 ms  n2 lives in epoch 2
  1003.500 ms  n3 lives in epoch 2
  1003.500 ms  n4 lives in epoch 2
  4000.000 ms  n1 suspects n5, score 3.00
  4000.000 ms  n2 suspects n5, score 3.00
  4000.000 ms  n3 suspects n5, score 3.00
  5000.000 ms  n1 marks n5 down
  5000.000 ms  n2 marks n5 down
  5000.000 ms  n3 marks n5 down
 11002.200 ms  n4 marks n5 down
121003.300 ms  n1 lives in epoch 3
121003.500 ms  n2 lives in epoch 3
121003.500 ms  n3 lives in epoch 3
121003.500 ms  n4 lives in epoch 3
124001.200 ms  n1 has read its data from the other owners
124001.200 ms  n2 has read its data from the other owners
124001.200 ms  n3 has read its data from the other owners
125000.200 ms  n4 has read its data from the other owners
126001.100 ms  n1 lives in epoch 4
126001.300 ms  n2 lives in epoch 4
126001.300 ms  n3 lives in epoch 4
126001.300 ms  n4 lives in epoch 4
161002.600 ms  n1 get k1: red (quorum, 2 of 3) after 0.400 ms
161003.000 ms  n1 get k2: red (quorum, 2 of 3) after 0.400 ms
161003.400 ms  n1 get k3: red (quorum, 2 of 3) after 0.400 ms
161003.800 ms  n1 get k4: red (quorum, 2 of 3) after 0.400 ms
