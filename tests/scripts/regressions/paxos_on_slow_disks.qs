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
 12700.800 ms  n1 put l/a x: done (quorum, 2 of 3) after 6600.400 ms
 19901.600 ms  n1 lives in epoch 2
 19901.800 ms  n2 lives in epoch 2
 19901.800 ms  n3 lives in epoch 2
 19901.800 ms  n4 lives in epoch 2
 40401.200 ms  n2 has read its data from the other owners
 40401.200 ms  n3 has read its data from the other owners
 43701.200 ms  n1 has read its data from the other owners
 49300.200 ms  n1 lives in epoch 3
 49300.400 ms  n2 lives in epoch 3
 49300.400 ms  n3 lives in epoch 3
 49300.400 ms  n4 lives in epoch 3
 51400.000 ms  n4 suspects n1, score 2.10
 51400.000 ms  n4 suspects n2, score 2.10
 51400.000 ms  n4 suspects n3, score 2.10
 52400.000 ms  n4 marks n1 down
 52400.000 ms  n4 marks n2 down
 52400.000 ms  n4 marks n3 down
