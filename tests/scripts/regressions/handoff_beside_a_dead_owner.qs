# With W = 1 only all others are sure to have what n3 has missed. n2 stays dead, but n1 has it.
cluster nodes=3 n=3 w=one
tick 1s
crash n2
crash n3
tick 5s
put n1 k v
restart n3
tick 10s
expect n3 holds k v
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  6000.150 ms  n1 put k v: done (one, 1 of 3) after 0.150 ms
  6000.400 ms  n1 hears n3
  6000.550 ms  n3 hears n1
  7000.150 ms  n3 marks n2 down
