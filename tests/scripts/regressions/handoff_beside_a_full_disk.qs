# n2 cannot store what n3 has missed. The hint for n3 must be settled all the same.
cluster nodes=3 n=3
tick 1s
crash n3
disk n2 full
tick 5s
put n1 k v level=one
restart n3
tick 30s
expect n3 holds k v
status n1
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n3 down
  6000.150 ms  n1 put k v: done (one, 1 of 3) after 0.150 ms
  6000.400 ms  n1 hears n3, n2 hears n3
  6000.550 ms  n3 hears n1 n2
n1 runs, ready, epoch 1; sees n2 up, n3 up
n1 counts read repairs 9, repair merges 10, hints 2, hints done 1, late answers 1
