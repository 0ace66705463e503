# The factor omits west (n4). One node of east is down.
cluster nodes=4 locations=east:3,west:1 n=east:3 handoff=neighbour r=local_quorum w=local_quorum
tick 300ms
crash n3
tick 5s
put n1 a secret
tick 1s
stored n4 a
status n4
---
     0.400 ms  all nodes hear each other
  2400.000 ms  n1 suspects n3, score 2.10
  2400.000 ms  n2 suspects n3, score 2.10
  2400.000 ms  n4 suspects n3, score 2.10
  3400.000 ms  n1 marks n3 down
  3400.000 ms  n2 marks n3 down
  3400.000 ms  n4 marks n3 down
  5300.550 ms  n1 put a secret: done (local_quorum) after 0.550 ms
n4 holds a: nothing
n4 runs, ready, epoch 1; sees n1 up, n2 up, n3 down
