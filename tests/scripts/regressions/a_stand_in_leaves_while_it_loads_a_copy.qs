# The stand-ins acknowledge `new` after they have begun to leave. They still hand it back.
cluster nodes=5 n=3 sloppy=on gossip=1s heartbeat=1s stagger=on seed=24
tick 1s
put n1 a old level=all
crash n2
crash n4
crash n5
tick 5984ms
disk n1 slow=1950ms
disk n3 slow=1950ms
put n1 a new &
tick 1ms
disk n1 slow=0ms
disk n3 slow=0ms
restart n2
restart n4
restart n5
tick 20ms
leave n1 n3 via=n2
disk n2 low
disk n4 low
disk n5 low
tick 8s
disk n2 free
disk n4 free
disk n5 free
tick 30s
get n2 a level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put a old: done (all, 3 of 3) after 0.550 ms
  2400.000 ms  n1 suspects n2, score 2.01
  2400.000 ms  n1 suspects n4, score 2.06
  2400.000 ms  n3 suspects n2, score 2.01
  2400.000 ms  n3 suspects n4, score 2.06
  2500.000 ms  n1 suspects n5, score 2.02
  2500.000 ms  n3 suspects n5, score 2.02
  3400.000 ms  n1 marks n2 down
  3400.000 ms  n1 marks n4 down
  3400.000 ms  n3 marks n2 down
  3400.000 ms  n3 marks n4 down
  3500.000 ms  n1 marks n5 down
  3500.000 ms  n3 marks n5 down
  6985.950 ms  n2 hears n1 n3 n4 n5, n4 hears n1 n2 n3 n5, n5 hears n1 n2 n3 n4
  6986.150 ms  n1 hears n2 n4 n5, n3 hears n2 n4 n5
  7006.650 ms  n2 lives in epoch 2
  7006.850 ms  n1 lives in epoch 2
  7006.850 ms  n3 lives in epoch 2
  7006.850 ms  n4 lives in epoch 2
  7006.850 ms  n5 lives in epoch 2
  8935.100 ms  n1 put a new: done (quorum, 2 of 3) after 1950.550 ms
  9487.150 ms  n2 has read its data from the other owners
  9487.150 ms  n4 has read its data from the other owners
  9487.150 ms  n5 has read its data from the other owners
 17515.114 ms  n1 lives in epoch 3
 17515.314 ms  n2 lives in epoch 3
 17515.314 ms  n4 lives in epoch 3
 17515.314 ms  n5 lives in epoch 3
 17577.321 ms  n3 lives in epoch 3
 18600.000 ms  n1 suspects n4, score 2.01
 18600.000 ms  n3 suspects n4, score 2.01
 19200.000 ms  n1 suspects n5, score 2.03
 19200.000 ms  n3 suspects n5, score 2.03
 19500.000 ms  n1 suspects n2, score 2.08
 19500.000 ms  n3 suspects n2, score 2.08
 19600.000 ms  n1 marks n4 down
 19600.000 ms  n3 marks n4 down
 20200.000 ms  n1 marks n5 down
 20200.000 ms  n3 marks n5 down
 20500.000 ms  n1 marks n2 down
 20500.000 ms  n3 marks n2 down
 45005.950 ms  n2 get a: new (all, 3 of 3) after 0.400 ms
