# n1 holds a copy of a key that it then owns itself. The change ends, and the copy goes.
cluster nodes=5 n=3 seed=1 sloppy=on
crash n2
tick 5s
put n1 apple red
force_leave n2
tick 10min
status n1
---
     0.400 ms  n1 hears n3 n4 n5, n3 hears n1 n4 n5, n4 hears n1 n3 n5, n5 hears n1 n3 n4
  3100.000 ms  n1 marks n2 down
  3100.000 ms  n3 marks n2 down
  3100.000 ms  n4 marks n2 down
  3100.000 ms  n5 marks n2 down
  5000.550 ms  n1 put apple red: done (quorum, 2 of 3) after 0.550 ms
  5001.650 ms  n1 lives in epoch 2
  5001.850 ms  n3 lives in epoch 2
  5001.850 ms  n4 lives in epoch 2
  5001.850 ms  n5 lives in epoch 2
  7101.200 ms  n1 has read its data from the other owners
  8200.800 ms  n3 has read its data from the other owners
  8200.800 ms  n4 has read its data from the other owners
  8200.800 ms  n5 has read its data from the other owners
  8501.100 ms  n1 lives in epoch 3
  8501.300 ms  n3 lives in epoch 3
  8501.300 ms  n4 lives in epoch 3
  8501.300 ms  n5 lives in epoch 3
n1 runs, ready, epoch 3; sees n3 up, n4 up, n5 up
n1 counts read repairs 1, repair merges 1, hints 1, hints done 1, writes saved for owners that were down 1, copies handed back 1, late answers 4
