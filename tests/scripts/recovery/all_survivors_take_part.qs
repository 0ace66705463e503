# n2 is down, but was not named as lost. It may be the only node with a write, so the recovery waits.
cluster nodes=5 n=5 order.1="n1 6s recover n3 n4"
tick 1s
partition n1 n5 | n2 n3 n4
put n3 color red
crash n2
crash n3
crash n4
heal
tick 9s
status n1
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n3 put color red: done (quorum, 3 of 5) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n5 suspects n3, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n5 marks n3 down
  4100.000 ms  n5 marks n4 down
n1 runs, not ready, epoch 1; sees n2 down, n3 down, n4 down, n5 up

restart n2
tick 10s
expect n1 holds color red
expect n5 holds color red
---
 10000.950 ms  n2 hears n1 n5
 10001.150 ms  n1 hears n2, n5 hears n2
 11000.550 ms  n2 marks n3 down
 11000.550 ms  n2 marks n4 down
 11201.450 ms  n1 lives in epoch 2
 11201.650 ms  n2 lives in epoch 2
 11201.650 ms  n5 lives in epoch 2
 13701.000 ms  n2 has read its data from the other owners
 13701.250 ms  n1 has read its data from the other owners
 13701.250 ms  n5 has read its data from the other owners
 13901.100 ms  n1 lives in epoch 3
 13901.300 ms  n2 lives in epoch 3
 13901.300 ms  n5 lives in epoch 3
