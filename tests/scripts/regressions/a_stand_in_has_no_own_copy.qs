# The level own names the owners, also while another node stands in for one.
cluster nodes=5 n=3 sloppy=on
put n1 k old level=all
owners k
crash n1
tick 6s
get n2 k level=own
get n3 k level=own
get n4 k level=own
---
     0.400 ms  all nodes hear each other
     0.950 ms  n1 put k old: done (all, 3 of 3) after 0.950 ms
k belongs to n4, n1, n5
  2100.000 ms  n2 suspects n1, score 2.10
  2100.000 ms  n3 suspects n1, score 2.10
  2100.000 ms  n4 suspects n1, score 2.10
  2100.000 ms  n5 suspects n1, score 2.10
  3100.000 ms  n2 marks n1 down
  3100.000 ms  n3 marks n1 down
  3100.000 ms  n4 marks n1 down
  3100.000 ms  n5 marks n1 down
  6000.950 ms  n2 get k: not done after 0.000 ms: invalid request: this node does not own the key; allowed at level own: n4, n1, n5
  6000.950 ms  n3 get k: not done after 0.000 ms: invalid request: this node does not own the key; allowed at level own: n4, n1, n5
  6000.950 ms  n4 get k: old (own, 1 of 3) after 0.000 ms
