# The grace of a tombstone ends while n2 has no space. n2 must not turn read-only.
cluster nodes=3 n=3 grace=10s
tick 1s
put n1 a v
delete n1 a
tick 1s
disk n2 critical
disk n2 full
tick 60s
disk n2 free
tick 60s
status n2
put n1 b w level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  1001.100 ms  n1 delete a: done (quorum, 2 of 3) after 0.550 ms
n2 runs, ready, epoch 1; sees n1 up, n3 up
n2 counts tombstones removed 1, late answers 40, refused for the storage 20
122001.650 ms  n1 put b w: done (all, 3 of 3) after 0.550 ms
