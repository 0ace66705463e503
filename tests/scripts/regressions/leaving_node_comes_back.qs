# n3 is cut off when it is asked to leave, but then it is heard again. So it is read after all.
cluster nodes=4 n=3 seed=1
tick 500ms
partition n3 | n1 n2 n4
put n3 apple red level=one
tick 4s
leave n3
tick 100ms
heal
disk n3 slow=300ms
tick 1s
expect n1 sees n3 up
tick 20s
get n1 apple level=all
expect n1 holds apple red
---
     0.400 ms  all nodes hear each other
   500.150 ms  n3 put apple red: done (one, 1 of 3) after 0.150 ms
  2600.000 ms  n1 suspects n3, score 2.10
  2600.000 ms  n2 suspects n3, score 2.10
  2600.000 ms  n3 suspects n1, score 2.10
  2600.000 ms  n3 suspects n2, score 2.10
  2600.000 ms  n3 suspects n4, score 2.10
  2600.000 ms  n4 suspects n3, score 2.10
  3600.000 ms  n1 marks n3 down
  3600.000 ms  n2 marks n3 down
  3600.000 ms  n3 marks n1 down
  3600.000 ms  n3 marks n2 down
  3600.000 ms  n3 marks n4 down
  3600.000 ms  n4 marks n3 down
  4501.250 ms  n1 lives in epoch 2
  4501.450 ms  n2 lives in epoch 2
  4501.450 ms  n4 lives in epoch 2
  4700.400 ms  n1 hears n3, n2 hears n3
  4700.400 ms  n3 lives in epoch 2
  4700.400 ms  n3 hears n1 n2 n4, n4 hears n3
  7600.800 ms  n1 has read its data from the other owners
  7600.800 ms  n2 has read its data from the other owners
  8201.250 ms  n4 has read its data from the other owners
  8501.100 ms  n1 lives in epoch 3
  8501.300 ms  n2 lives in epoch 3
  8501.300 ms  n4 lives in epoch 3
  8600.400 ms  n3 lives in epoch 3
 10600.000 ms  n3 suspects n1, score 2.10
 10600.000 ms  n3 suspects n2, score 2.10
 10600.000 ms  n3 suspects n4, score 2.10
 11600.000 ms  n3 marks n1 down
 11600.000 ms  n3 marks n2 down
 11600.000 ms  n3 marks n4 down
 25600.550 ms  n1 get apple: red (all, 3 of 3) after 0.400 ms
