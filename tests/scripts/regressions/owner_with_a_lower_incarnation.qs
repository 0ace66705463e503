# The coordinator sent a write again at each refusal, thousands of times.
cluster nodes=3 n=3 duplicate=0
tick 20s
crash n2
restart n2
tick 1s
crash n2
clock n2 offset=-10s
restart n2 empty
tick 5ms
put n1 k v level=all
status n2
---
     0.400 ms  all nodes hear each other
 20000.400 ms  n1 hears n2, n2 hears n1 n3, n3 hears n2
 21000.200 ms  n2 learns of a later incarnation of itself, 1769904020
 21005.800 ms  n1 put k v: unknown after 0.800 ms: too many replicas refused: 2 of 3 answered; n2: the request was meant for an earlier incarnation of this replica
n2 runs, not ready, epoch 1; sees n1 unheard, n3 unheard
n2 counts refused as expired 2
