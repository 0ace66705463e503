# Only n4 has the write, and it is silent for a while. The hints for the others must stay.
cluster nodes=4 n=3 repair=none
tick 1s
partition n1 n4 | n2 n3
tick 5s
put n1 a v level=one
tick 1s
heal
cut n4 -> n1
tick 500ms
heal
tick 2min
status n1
expect n2 holds a v
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n3 down
  6000.550 ms  n1 put a v: done (one, 1 of 3) after 0.550 ms
  7100.400 ms  n1 hears n2 n3, n2 hears n1 n4, n3 hears n1 n4, n4 hears n2 n3
n1 runs, ready, epoch 1; sees n2 up, n3 up, n4 up
n1 counts read repairs 1, repair merges 2, hints 2, hints done 2
