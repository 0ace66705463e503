# A packet is still on its way long after its link has healed, and heartbeats wait behind it. The checker
# took the network for healthy.
cluster nodes=3 n=3
tick 300ms
link n3 -> n1 delay=constant(9s)
tick 200ms
network delay=constant(0.2ms)
tick 5s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
  2400.000 ms  n1 suspects n3, score 2.10
  3400.000 ms  n1 marks n3 down
  3500.200 ms  n3 learns that n1 does not hear it
  5500.000 ms  n1 get k: not done after 0.000 ms: too few live replicas: 3 needed, 2 alive
