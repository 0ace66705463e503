# The others answer the heartbeats of the incarnation before. A node that starts asks them all the same.
cluster nodes=5 delay=constant(1ms)
tick 600us
crash n4
restart n4
tick 1500us
get n4 k1
---
     2.000 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5
     2.000 ms  n4 learns that n1 does not hear it
     2.000 ms  n4 learns that n2 does not hear it
     2.000 ms  n4 learns that n3 does not hear it
     2.000 ms  n4 learns that n5 does not hear it
     2.000 ms  n5 hears n1 n2 n3 n4
     2.600 ms  n4 hears n1 n2 n3 n5
     4.100 ms  n4 get k1: nothing (quorum, 2 of 3) after 2.000 ms
