# Removals make room, so they go on below half of the reserve.
cluster nodes=3 n=3 grace=10s
tick 1s
put n1 a v
delete n1 a
tick 1s
disk n2 critical
tick 60s
stored n2 a
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  1001.100 ms  n1 delete a: done (quorum, 2 of 3) after 0.550 ms
n2 holds a: nothing
