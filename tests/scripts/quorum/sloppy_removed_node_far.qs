# n1 has left with a copy of a deleted value, and learns of that while it hands it back.
cluster nodes=6 n=3 seed=1 sloppy=on grace=10s heartbeat=1s
network delay=constant(60ms)
tick 3s
crash n2
crash n5
crash n6
tick 30s
put n1 apple red
crash n1
restart n2
restart n5
restart n6
tick 30s
force_leave n1
tick 10s
delete n3 apple
tick 60s
get n3 apple level=all
restart n1
tick 5s
get n3 apple level=all
---
    60.200 ms  all nodes hear each other
  5100.000 ms  n1 suspects n2, score 2.04
  5100.000 ms  n1 suspects n5, score 2.04
  5100.000 ms  n1 suspects n6, score 2.04
  5100.000 ms  n3 suspects n2, score 2.04
  5100.000 ms  n3 suspects n5, score 2.04
  5100.000 ms  n3 suspects n6, score 2.04
  5100.000 ms  n4 suspects n2, score 2.04
  5100.000 ms  n4 suspects n5, score 2.04
  5100.000 ms  n4 suspects n6, score 2.04
  6100.000 ms  n1 marks n2 down
  6100.000 ms  n1 marks n5 down
  6100.000 ms  n1 marks n6 down
  6100.000 ms  n3 marks n2 down
  6100.000 ms  n3 marks n5 down
  6100.000 ms  n3 marks n6 down
  6100.000 ms  n4 marks n2 down
  6100.000 ms  n4 marks n5 down
  6100.000 ms  n4 marks n6 down
 33120.150 ms  n1 put apple red: done (quorum, 2 of 3) after 120.150 ms
 33240.150 ms  n2 hears n3 n4 n5 n6, n5 hears n2 n3 n4 n6, n6 hears n2 n3 n4 n5
 33300.150 ms  n3 hears n2 n5 n6, n4 hears n2 n5 n6
 35100.000 ms  n3 suspects n1, score 2.04
 35100.000 ms  n4 suspects n1, score 2.04
 36100.000 ms  n3 marks n1 down
 36100.000 ms  n4 marks n1 down
 43120.150 ms  n2 marks n1 down
 43120.150 ms  n5 marks n1 down
 43120.150 ms  n6 marks n1 down
 63520.300 ms  n2 lives in epoch 2
 63580.300 ms  n3 lives in epoch 2
 63580.300 ms  n4 lives in epoch 2
 63580.300 ms  n5 lives in epoch 2
 63580.300 ms  n6 lives in epoch 2
 66080.000 ms  n3 has read its data from the other owners
 66080.000 ms  n4 has read its data from the other owners
 66100.150 ms  n2 has read its data from the other owners
 66100.150 ms  n5 has read its data from the other owners
 66100.150 ms  n6 has read its data from the other owners
 67360.450 ms  n2 lives in epoch 3
 67420.450 ms  n3 lives in epoch 3
 67420.450 ms  n4 lives in epoch 3
 67420.450 ms  n5 lives in epoch 3
 67420.450 ms  n6 lives in epoch 3
 73240.300 ms  n3 delete apple: done (quorum, 2 of 3) after 120.150 ms
133360.300 ms  n3 get apple: nothing (all, 3 of 3) after 120.000 ms
133480.300 ms  n1 lives in epoch 3
138480.300 ms  n3 get apple: nothing (all, 3 of 3) after 120.000 ms
