# A round takes longer than a second, but less than the timeout.
cluster nodes=4 n=3 linearizable=l/ write_timeout=20s commit="constant(1100ms)"
tick 5s
put n1 a x
put n1 l/a x
tick 5s
leave n4
tick 60s
---
     0.400 ms  all nodes hear each other
  6100.400 ms  n1 put a x: done (quorum, 2 of 3) after 1100.400 ms
 11601.200 ms  n1 put l/a x: done (quorum, 2 of 3) after 5500.800 ms
 18802.000 ms  n1 lives in epoch 2
 18802.200 ms  n2 lives in epoch 2
 18802.200 ms  n3 lives in epoch 2
 18802.200 ms  n4 lives in epoch 2
 39301.200 ms  n2 has read its data from the other owners
 39301.200 ms  n3 has read its data from the other owners
 42601.200 ms  n1 has read its data from the other owners
 46000.800 ms  n1 lives in epoch 3
 46001.000 ms  n2 lives in epoch 3
 46001.000 ms  n3 lives in epoch 3
 46100.400 ms  n4 lives in epoch 3
 48100.000 ms  n4 suspects n1, score 2.10
 48100.000 ms  n4 suspects n2, score 2.10
 48100.000 ms  n4 suspects n3, score 2.10
 49100.000 ms  n4 marks n1 down
 49100.000 ms  n4 marks n2 down
 49100.000 ms  n4 marks n3 down
