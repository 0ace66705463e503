# n3 misses a write. When it is back, the disk of n2 hangs. n1 has the write, and that is enough.
cluster nodes=3 n=3
tick 1s
crash n3
tick 5s
put n1 k v
disk n2 slow=60min
restart n3
tick 30s
expect n3 holds k v
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n3 down
  6000.550 ms  n1 put k v: done (quorum, 2 of 3) after 0.550 ms
  6000.950 ms  n3 hears n1 n2
  6001.150 ms  n1 hears n3, n2 hears n3
