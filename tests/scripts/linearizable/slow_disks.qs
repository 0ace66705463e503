# The first write gives up on its promises too soon, and fails. The next ones have learned from that,
# and quick gets do not make them forget it.
cluster nodes=3 n=3 linearizable=k commit=constant(600ms)
tick 6s
put n1 k 1
tick 3s
put n1 k 2
get n1 k
get n1 k
get n1 k
get n1 k
get n1 k
get n1 k
put n1 k3 3
---
     0.400 ms  all nodes hear each other
  8005.000 ms  n1 put k 1: not done after 2005.000 ms: timed out: 0 of 2 replicas answered
 12205.800 ms  n1 put k 2: done (quorum, 2 of 3) after 1200.800 ms
 12206.200 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
 12206.600 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
 12207.000 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
 12207.400 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
 12207.800 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
 12208.200 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
 13409.000 ms  n1 put k3 3: done (quorum, 2 of 3) after 1200.800 ms
