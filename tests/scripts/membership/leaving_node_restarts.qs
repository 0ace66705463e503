# n5 leaves with the only copy of a write, and dies meanwhile. The change waits for it.
cluster nodes=5 n=3 seed=1 w=one r=all
tick 500ms
owners apple
crash n2
crash n3
tick 4s
put n5 apple red
cut n5 -> n2
cut n5 -> n3
restart n2
restart n3
tick 4s
leave n5
crash n5
tick 8s
restart n5
heal
tick 8s
get n1 apple
---
     0.400 ms  all nodes hear each other
apple belongs to n2, n5, n3
  2600.000 ms  n1 suspects n2, score 2.10
  2600.000 ms  n1 suspects n3, score 2.10
  2600.000 ms  n4 suspects n2, score 2.10
  2600.000 ms  n4 suspects n3, score 2.10
  2600.000 ms  n5 suspects n2, score 2.10
  2600.000 ms  n5 suspects n3, score 2.10
  3600.000 ms  n1 marks n2 down
  3600.000 ms  n1 marks n3 down
  3600.000 ms  n4 marks n2 down
  3600.000 ms  n4 marks n3 down
  3600.000 ms  n5 marks n2 down
  3600.000 ms  n5 marks n3 down
  4500.150 ms  n5 put apple red: done (one, 1 of 3) after 0.150 ms
  4500.400 ms  n1 hears n2 n3, n4 hears n2 n3, n5 hears n2 n3
  4500.550 ms  n2 hears n1 n3 n4, n3 hears n1 n2 n4
  7600.150 ms  n2 marks n5 down
  7600.150 ms  n3 marks n5 down
  7700.350 ms  n5 learns that n2 does not hear it
  7700.350 ms  n5 learns that n3 does not hear it
  8501.250 ms  n1 lives in epoch 2
  8501.450 ms  n2 lives in epoch 2
  8501.450 ms  n3 lives in epoch 2
  8501.450 ms  n4 lives in epoch 2
 10600.000 ms  n1 suspects n5, score 2.10
 10600.000 ms  n4 suspects n5, score 2.10
 11600.000 ms  n1 marks n5 down
 11600.000 ms  n4 marks n5 down
 16500.400 ms  n1 hears n5, n4 hears n5
 16500.550 ms  n2 hears n5, n3 hears n5
 16500.550 ms  n5 lives in epoch 2
 16500.550 ms  n5 hears n1 n4
 16500.750 ms  n5 hears n2 n3
 19500.400 ms  n1 has read its data from the other owners
 19500.400 ms  n4 has read its data from the other owners
 19500.550 ms  n2 has read its data from the other owners
 19500.550 ms  n3 has read its data from the other owners
 19701.100 ms  n1 lives in epoch 3
 19701.300 ms  n2 lives in epoch 3
 19701.300 ms  n3 lives in epoch 3
 19701.300 ms  n4 lives in epoch 3
 19800.550 ms  n5 lives in epoch 3
 21800.150 ms  n5 suspects n1, score 2.10
 21800.150 ms  n5 suspects n2, score 2.10
 21800.150 ms  n5 suspects n3, score 2.10
 21800.150 ms  n5 suspects n4, score 2.10
 22800.150 ms  n5 marks n1 down
 22800.150 ms  n5 marks n2 down
 22800.150 ms  n5 marks n3 down
 22800.150 ms  n5 marks n4 down
 24500.550 ms  n1 get apple: red (all, 3 of 3) after 0.400 ms
