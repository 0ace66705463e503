# A write that had been answered was sent again without its record, and left no hint.
cluster nodes=3 n=3 conflict=lww
tick 3s
hold n1 -> n3
put n1 k new
crash n3
restart n3
release n1 -> n3
tick 10s
stored n3 k
expect replicas agree k
---
     0.400 ms  all nodes hear each other
  3000.550 ms  n1 put k new: done (quorum, 2 of 3) after 0.550 ms
  3000.950 ms  n3 hears n1 n2
  3001.150 ms  n1 hears n3, n2 hears n3
n3 holds k: new (n1 at 3000.000 ms); record 104b
