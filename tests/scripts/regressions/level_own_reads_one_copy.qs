# Each owner shows what it holds, and repairs nothing. Another node names the owners.
cluster nodes=4 n=3 handoff=none
put n1 k old level=all
owners k
kill n2
put n1 k new
restart n2
tick 1s
get n1 k level=own
get n2 k level=own
get n3 k level=own
get n4 k level=own
get n2 k level=own
---
     0.400 ms  all nodes hear each other
     0.950 ms  n1 put k old: done (all, 3 of 3) after 0.950 ms
k belongs to n4, n1, n2
     1.500 ms  n1 put k new: done (quorum, 2 of 3) after 0.550 ms
     1.900 ms  n2 hears n1 n3 n4
     2.100 ms  n1 hears n2, n3 hears n2, n4 hears n2
  1001.500 ms  n1 get k: new (own, 1 of 3) after 0.000 ms
  1001.500 ms  n2 get k: old (own, 1 of 3) after 0.000 ms
  1001.500 ms  n3 get k: not done after 0.000 ms: invalid request: this node does not own the key; allowed at level own: n4, n1, n2
  1001.500 ms  n4 get k: new (own, 1 of 3) after 0.000 ms
  1001.500 ms  n2 get k: old (own, 1 of 3) after 0.000 ms
