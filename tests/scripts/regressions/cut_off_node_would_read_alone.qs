# With R = 1, n1 would not learn of its removal, and answer from its old copy. So it stays.
cluster nodes=4 n=3 r=one w=all
tick 300ms
put n2 k1 old
partition n1 | n2 n3 n4
tick 5s
leave n1
tick 6s
put n2 k1 new
get n1 k1
---
     0.400 ms  all nodes hear each other
   300.550 ms  n2 put k1 old: done (all, 3 of 3) after 0.550 ms
  2400.000 ms  n1 suspects n2, score 2.10
  2400.000 ms  n1 suspects n3, score 2.10
  2400.000 ms  n1 suspects n4, score 2.10
  2400.000 ms  n2 suspects n1, score 2.10
  2400.000 ms  n3 suspects n1, score 2.10
  2400.000 ms  n4 suspects n1, score 2.10
  3400.000 ms  n1 marks n2 down
  3400.000 ms  n1 marks n3 down
  3400.000 ms  n1 marks n4 down
  3400.000 ms  n2 marks n1 down
  3400.000 ms  n3 marks n1 down
  3400.000 ms  n4 marks n1 down
 11300.550 ms  n2 put k1 new: not done after 0.000 ms: too few live replicas: 3 needed, 2 alive
 11300.550 ms  n1 get k1: old (one, 1 of 3) after 0.000 ms
