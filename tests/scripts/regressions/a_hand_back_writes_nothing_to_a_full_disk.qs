# An owner without space is asked to synchronise. It must not turn read-only.
cluster nodes=5 n=3 handoff=neighbour
tick 1s
partition n4 | n1 n2 n3 n5
tick 5s
put n1 a v
disk n2 critical
disk n2 full
heal
tick 20s
disk n2 free
tick 60s
status n2
put n1 a w level=all
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n1, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n1 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n3 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n5 marks n4 down
  6000.550 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  6100.400 ms  n1 hears n4, n2 hears n4, n3 hears n4, n4 hears n1 n2 n3 n5, n5 hears n4
n2 runs, ready, epoch 1; sees n1 up, n3 up, n4 up, n5 up
n2 counts refused for the storage 4
 86001.100 ms  n1 put a w: done (all, 3 of 3) after 0.550 ms
