# Two owners take longer than an attempt. Their answers are confirmed once, not again and again.
cluster nodes=3 n=3
tick 1s
put n1 k v level=all
disk n2 slow=2100ms
disk n3 slow=2100ms
get n1 k level=all
tick 10s
get n1 k level=all timeout=60s
tick 10s
get n1 nokey level=all
get n1 k
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put k v: done (all, 3 of 3) after 0.550 ms
  5201.350 ms  n1 get k: v (all, 3 of 3) after 4200.800 ms
 19402.150 ms  n1 get k: v (all, 3 of 3) after 4200.800 ms
 31502.550 ms  n1 get nokey: nothing (all, 3 of 3) after 2100.400 ms
 33602.950 ms  n1 get k: v (quorum, 2 of 3) after 2100.400 ms
