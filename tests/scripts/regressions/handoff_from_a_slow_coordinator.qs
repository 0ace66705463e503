# Only n1 has the write, and its disk is slow when the others are back. Its hints must wait.
cluster nodes=3 n=3 repair=none
tick 1s
partition n1 | n2 n3
tick 5s
put n1 k v level=one
tick 1s
disk n1 slow=6s
heal
tick 60s
disk n1 slow=0s
tick 1min
expect n2 holds k v
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n3 marks n1 down
  6000.150 ms  n1 put k v: done (one, 1 of 3) after 0.150 ms
  7100.400 ms  n1 hears n2 n3, n2 hears n1, n3 hears n1
