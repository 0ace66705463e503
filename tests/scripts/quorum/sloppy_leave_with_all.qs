# A dead owner leaves although its copy cannot be handed back: the next owners get it.
cluster nodes=5 n=3 seed=1 sloppy=on r=one w=all
tick 500ms
owners apple
crash n2
tick 5s
put n1 apple red
tick 20s
force_leave n2
tick 60s
status n1
status n4
put n1 apple blue
---
     0.400 ms  all nodes hear each other
apple belongs to n2, n5, n3
  2600.000 ms  n1 suspects n2, score 2.10
  2600.000 ms  n3 suspects n2, score 2.10
  2600.000 ms  n4 suspects n2, score 2.10
  2600.000 ms  n5 suspects n2, score 2.10
  3600.000 ms  n1 marks n2 down
  3600.000 ms  n3 marks n2 down
  3600.000 ms  n4 marks n2 down
  3600.000 ms  n5 marks n2 down
  5500.550 ms  n1 put apple red: done (all, 3 of 3) after 0.550 ms
 25501.650 ms  n1 lives in epoch 2
 25501.850 ms  n3 lives in epoch 2
 25501.850 ms  n4 lives in epoch 2
 25501.850 ms  n5 lives in epoch 2
 27601.200 ms  n1 has read its data from the other owners
 28700.800 ms  n3 has read its data from the other owners
 28700.800 ms  n4 has read its data from the other owners
 28700.800 ms  n5 has read its data from the other owners
 29001.100 ms  n1 lives in epoch 3
 29001.300 ms  n3 lives in epoch 3
 29001.300 ms  n4 lives in epoch 3
 29001.300 ms  n5 lives in epoch 3
n1 runs, ready, epoch 3; sees n3 up, n4 up, n5 up
n1 counts read repairs 1, repair merges 1, hints 1, hints done 1, writes saved for owners that were down 1, copies handed back 1, late answers 4
n4 runs, ready, epoch 3; sees n1 up, n3 up, n5 up
 85501.100 ms  n1 put apple blue: done (all, 3 of 3) after 0.550 ms
