# n1 comes to own a key of which it holds an old copy. The delete stays.
cluster nodes=5 n=3 seed=1 sloppy=on grace=1s read_timeout=200ms write_timeout=200ms max_clock_drift=100ms
tick 500ms
crash n2
crash n3
crash n5
tick 5s
put n1 apple red
tick 33s
restart n3
restart n5
crash n4
restart n4
tick 1500ms
force_leave n2
tick 40s
delete n3 apple
tick 5s
get n3 apple level=all
tick 20s
get n3 apple level=all
---
     0.400 ms  all nodes hear each other
  2600.000 ms  n1 suspects n2, score 2.10
  2600.000 ms  n1 suspects n3, score 2.10
  2600.000 ms  n1 suspects n5, score 2.10
  2600.000 ms  n4 suspects n2, score 2.10
  2600.000 ms  n4 suspects n3, score 2.10
  2600.000 ms  n4 suspects n5, score 2.10
  3600.000 ms  n1 marks n2 down
  3600.000 ms  n1 marks n3 down
  3600.000 ms  n1 marks n5 down
  3600.000 ms  n4 marks n2 down
  3600.000 ms  n4 marks n3 down
  3600.000 ms  n4 marks n5 down
  5500.550 ms  n1 put apple red: done (quorum, 2 of 3) after 0.550 ms
 38500.950 ms  n3 hears n1 n4 n5, n4 hears n1 n3 n5, n5 hears n1 n3 n4
 38501.150 ms  n1 hears n3 n5 n4
 39500.550 ms  n3 marks n2 down
 39500.550 ms  n5 marks n2 down
 39500.550 ms  n4 marks n2 down
 40001.650 ms  n1 lives in epoch 2
 40001.850 ms  n3 lives in epoch 2
 40001.850 ms  n4 lives in epoch 2
 40001.850 ms  n5 lives in epoch 2
 40701.200 ms  n1 has read its data from the other owners
 40901.550 ms  n4 has read its data from the other owners
 40901.550 ms  n5 has read its data from the other owners
 40901.550 ms  n3 has read its data from the other owners
 41101.100 ms  n1 lives in epoch 3
 41101.300 ms  n3 lives in epoch 3
 41101.300 ms  n4 lives in epoch 3
 41101.300 ms  n5 lives in epoch 3
 80001.100 ms  n3 delete apple: done (quorum, 2 of 3) after 0.550 ms
 85001.500 ms  n3 get apple: nothing (all, 3 of 3) after 0.400 ms
105001.900 ms  n3 get apple: nothing (all, 3 of 3) after 0.400 ms
