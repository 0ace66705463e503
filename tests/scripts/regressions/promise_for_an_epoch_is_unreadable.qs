# Those that had promised cannot read that when they start. The change lay open, and a later one
# carried it out.
cluster nodes=5 n=3
tick 2s
put n1 k v
cut n1 -> n4
cut n1 -> n5
leave n5 via=n1
tick 400us
cut n1 -> n3
tick 20ms
crash n1
crash n2
crash n3
heal
disk n1 flaky=100
disk n2 flaky=100
disk n3 flaky=100
restart n1
restart n2
restart n3
tick 20ms
disk n1 flaky=0
disk n2 flaky=0
disk n3 flaky=0
tick 10s
status n1
---
     0.400 ms  all nodes hear each other
  2000.550 ms  n1 put k v: done (quorum, 2 of 3) after 0.550 ms
  2021.350 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5
  2021.550 ms  n4 hears n1 n2 n3, n5 hears n1 n2 n3
  4522.450 ms  n1 lives in epoch 2
  4522.650 ms  n2 lives in epoch 2
  4522.650 ms  n3 lives in epoch 2
  4522.650 ms  n4 lives in epoch 2
  4522.650 ms  n5 lives in epoch 2
  7001.600 ms  n4 has read its data from the other owners
  7001.800 ms  n1 has read its data from the other owners
  7001.800 ms  n3 has read its data from the other owners
  7002.250 ms  n2 has read its data from the other owners
  7122.050 ms  n1 lives in epoch 3
  7122.250 ms  n2 lives in epoch 3
  7122.250 ms  n3 lives in epoch 3
  7122.250 ms  n4 lives in epoch 3
  7200.400 ms  n5 lives in epoch 3
  9200.000 ms  n5 suspects n1, score 2.08
  9200.000 ms  n5 suspects n2, score 2.08
  9200.000 ms  n5 suspects n3, score 2.08
  9200.000 ms  n5 suspects n4, score 2.10
 10200.000 ms  n5 marks n1 down
 10200.000 ms  n5 marks n2 down
 10200.000 ms  n5 marks n3 down
 10200.000 ms  n5 marks n4 down
n1 runs, ready, epoch 3; sees n2 up, n3 up, n4 up
n1 counts late answers 10
