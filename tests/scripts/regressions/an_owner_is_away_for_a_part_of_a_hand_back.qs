# The hand-back starts over while n5 is cut off, and ends when it is back. The copies stay for it.
cluster nodes=5 n=3 seed=1 sloppy=on
tick 1s
partition n3 n5 | n1 n2 n4
tick 5s
put n2 apple red level=all
network delay="constant(50ms)"
disk n2 flaky=100
disk n3 slow=400ms
tick 1s
heal
tick 300ms
partition n5 | n1 n2 n3 n4
tick 3s
disk n2 flaky=0
tick 700ms
heal
tick 5s
get n5 apple level=one
expect n5 holds apple red
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n5 suspects n1, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n2 marks n3 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n3 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n5 marks n1 down
  4100.000 ms  n5 marks n2 down
  4100.000 ms  n5 marks n4 down
  6000.550 ms  n2 put apple red: done (all, 3 of 3) after 0.550 ms
  7200.000 ms  n1 hears n3 n5, n2 hears n3 n5, n3 hears n1 n2 n4, n4 hears n3 n5, n5 hears n1 n2 n4
  9400.000 ms  n1 suspects n5, score 2.05
  9400.000 ms  n2 suspects n5, score 2.05
  9400.000 ms  n3 suspects n5, score 2.05
  9400.000 ms  n4 suspects n5, score 2.05
  9400.000 ms  n5 suspects n1, score 2.05
  9400.000 ms  n5 suspects n2, score 2.05
  9400.000 ms  n5 suspects n3, score 2.05
  9400.000 ms  n5 suspects n4, score 2.05
 10400.000 ms  n1 marks n5 down
 10400.000 ms  n2 marks n5 down
 10400.000 ms  n3 marks n5 down
 10400.000 ms  n4 marks n5 down
 10400.000 ms  n5 marks n1 down
 10400.000 ms  n5 marks n2 down
 10400.000 ms  n5 marks n3 down
 10400.000 ms  n5 marks n4 down
 11200.000 ms  n1 hears n5, n2 hears n5, n3 hears n5, n4 hears n5, n5 hears n1 n2 n3 n4
 16000.550 ms  n5 get apple: red (one, 1 of 3) after 0.000 ms
