# Two owners are down, and the client waits. The write uses the owner that comes back.
cluster nodes=6 n=3 seed=1 handoff=neighbour
tick 1s
owners k2
crash n2
tick 4s
crash n4
put n1 k2 v timeout=20s &
tick 3s
restart n2
tick 30s
---
     0.400 ms  all nodes hear each other
k2 belongs to n6, n2, n4
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n6 suspects n2, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n6 marks n2 down
  7100.000 ms  n1 suspects n4, score 2.10
  7100.000 ms  n3 suspects n4, score 2.10
  7100.000 ms  n5 suspects n4, score 2.10
  7100.000 ms  n6 suspects n4, score 2.10
  8000.400 ms  n1 hears n2, n2 hears n1 n3 n5 n6, n3 hears n2, n5 hears n2, n6 hears n2
  8100.000 ms  n1 marks n4 down
  8100.000 ms  n3 marks n4 down
  8100.000 ms  n5 marks n4 down
  8100.000 ms  n6 marks n4 down
  9000.000 ms  n2 marks n4 down
  9200.350 ms  n1 put k2 v: done (quorum, 2 of 3) after 4200.350 ms
