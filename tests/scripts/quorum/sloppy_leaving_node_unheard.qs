# n4 leaves, and only n1 does not hear it. Its copies are handed back first.
cluster nodes=5 n=1 seed=1 sloppy=on
crash n2
tick 5s
put n3 k20 red
tick 20s
leave n4
tick 6s
partition n1 | n4
tick 5s
restart n2
tick 6s
heal
tick 60s
get n3 k20
status n4
---
     0.400 ms  n1 hears n3 n4 n5, n3 hears n1 n4 n5, n4 hears n1 n3 n5, n5 hears n1 n3 n4
  3100.000 ms  n1 marks n2 down
  3100.000 ms  n3 marks n2 down
  3100.000 ms  n4 marks n2 down
  3100.000 ms  n5 marks n2 down
  5000.550 ms  n3 put k20 red: done (quorum, 1 of 1) after 0.550 ms
 25001.650 ms  n1 lives in epoch 2
 25001.850 ms  n3 lives in epoch 2
 25001.850 ms  n4 lives in epoch 2
 25001.850 ms  n5 lives in epoch 2
 27500.400 ms  n1 has read its data from the other owners
 27500.400 ms  n3 has read its data from the other owners
 27500.400 ms  n5 has read its data from the other owners
 33100.000 ms  n1 suspects n4, score 2.10
 33100.000 ms  n4 suspects n1, score 2.10
 34100.000 ms  n1 marks n4 down
 34100.000 ms  n4 marks n1 down
 36000.950 ms  n2 lives in epoch 2
 36000.950 ms  n2 hears n1 n3 n4 n5
 36001.150 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2
 36001.350 ms  n2 has read its data from the other owners
 36501.100 ms  n1 lives in epoch 3
 36501.300 ms  n2 lives in epoch 3
 36501.300 ms  n3 lives in epoch 3
 36501.300 ms  n5 lives in epoch 3
 36600.400 ms  n4 lives in epoch 3
 38600.000 ms  n4 suspects n2, score 2.10
 38600.000 ms  n4 suspects n3, score 2.10
 38600.000 ms  n4 suspects n5, score 2.10
 39600.000 ms  n4 marks n2 down
 39600.000 ms  n4 marks n3 down
 39600.000 ms  n4 marks n5 down
102000.950 ms  n3 get k20: red (quorum, 1 of 1) after 0.400 ms
n4 runs, not ready, epoch 3; sees n1 down, n2 down, n3 down, n5 down
n4 counts read repairs 1, repair merges 1, writes saved for owners that were down 1
