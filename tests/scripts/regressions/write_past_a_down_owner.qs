# A write past an owner that was known to be down was finished and forgotten. It must leave a hint.
cluster nodes=3 n=3 seed=1
tick 10ms
crash n3
tick 6s
put n1 a b
restart n3
tick 2s
expect n3 holds a b
---
     0.400 ms  all nodes hear each other
  2100.000 ms  n1 suspects n3, score 2.10
  2100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n1 marks n3 down
  3100.000 ms  n2 marks n3 down
  6010.550 ms  n1 put a b: done (quorum, 2 of 3) after 0.550 ms
  6010.950 ms  n3 hears n1 n2
  6011.150 ms  n1 hears n3, n2 hears n3
