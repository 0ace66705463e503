# The only owner has the write, but its acknowledgement is lost. The hint must not stay for ever.
cluster nodes=2 n=1
tick 1s
cut n2 -> n1
put n1 a 1
put n1 b 1
heal
tick 1min
status n1
---
     0.400 ms  all nodes hear each other
  3005.000 ms  n1 put a 1: unknown after 2005.000 ms: timed out: 0 of 1 replicas answered
  3005.300 ms  n1 put b 1: done (quorum, 1 of 1) after 0.300 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.200 ms  n1 hears n2
n1 runs, ready, epoch 1; sees n2 up
n1 counts hints 1, hints done 1
