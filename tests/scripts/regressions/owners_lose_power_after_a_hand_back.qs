# Only stand-ins have acknowledged `new`. It survives a power cut of the owners that took it.
cluster nodes=5 n=3 sloppy=on sync=interval seed=290
tick 1s
put n1 a old level=all
tick 1s
partition n4 n5 n2 | n1 n3
tick 5s
put n1 a new
tick 20s
heal
tick 290ms
power_cut n4
power_cut n5
power_cut n2
tick 1s
restart n4
restart n5
restart n2
tick 20s
get n1 a level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put a old: done (all, 3 of 3) after 0.550 ms
  4100.000 ms  n1 suspects n2, score 2.10
  4100.000 ms  n1 suspects n4, score 2.10
  4100.000 ms  n1 suspects n5, score 2.10
  4100.000 ms  n2 suspects n1, score 2.10
  4100.000 ms  n2 suspects n3, score 2.10
  4100.000 ms  n3 suspects n2, score 2.10
  4100.000 ms  n3 suspects n4, score 2.10
  4100.000 ms  n3 suspects n5, score 2.10
  4100.000 ms  n4 suspects n1, score 2.10
  4100.000 ms  n4 suspects n3, score 2.10
  4100.000 ms  n5 suspects n1, score 2.10
  4100.000 ms  n5 suspects n3, score 2.10
  5100.000 ms  n1 marks n2 down
  5100.000 ms  n1 marks n4 down
  5100.000 ms  n1 marks n5 down
  5100.000 ms  n2 marks n1 down
  5100.000 ms  n2 marks n3 down
  5100.000 ms  n3 marks n2 down
  5100.000 ms  n3 marks n4 down
  5100.000 ms  n3 marks n5 down
  5100.000 ms  n4 marks n1 down
  5100.000 ms  n4 marks n3 down
  5100.000 ms  n5 marks n1 down
  5100.000 ms  n5 marks n3 down
  7001.100 ms  n1 put a new: done (quorum, 2 of 3) after 0.550 ms
 27100.400 ms  n1 hears n2 n4 n5, n2 hears n1 n3, n3 hears n2 n4 n5, n4 hears n1 n3, n5 hears n1 n3
 28291.500 ms  n2 hears n1 n3 n4 n5, n4 hears n1 n2 n3 n5, n5 hears n1 n2 n3 n4
 28291.700 ms  n1 hears n4 n5 n2, n3 hears n4 n5 n2
 48291.500 ms  n1 get a: new (all, 3 of 3) after 0.400 ms
