# After nine restarts the context is pruned. A client deletes with the token of its own add.
cluster nodes=3 n=3 conflict=crdt conflict.type=or_set grace=5s max_clock_drift=500ms
tick 300ms
crash n1
restart n1
tick 1s
set_add n1 cart e01
crash n2
restart n2
tick 1s
set_add n2 cart e02
crash n3
restart n3
tick 1s
set_add n3 cart e03
crash n1
restart n1
tick 1s
set_add n1 cart e11
crash n2
restart n2
tick 1s
set_add n2 cart e12
crash n3
restart n3
tick 1s
set_add n3 cart e13
crash n1
restart n1
tick 1s
set_add n1 cart e21
crash n2
restart n2
tick 1s
set_add n2 cart e22
crash n3
restart n3
tick 1s
set_add n3 cart e23
tick 30s
set_add n1 cart mine as=own
delete n1 cart context=own
get n2 cart level=all
---
     0.400 ms  all nodes hear each other
   300.400 ms  n1 hears n2 n3, n2 hears n1, n3 hears n1
  1300.550 ms  n1 set_add cart e01: done (quorum, 2 of 3) after 0.550 ms
  1300.950 ms  n2 hears n1 n3
  1301.150 ms  n1 hears n2, n3 hears n2
  2301.100 ms  n2 set_add cart e02: done (quorum, 2 of 3) after 0.550 ms
  2301.500 ms  n3 hears n1 n2
  2301.700 ms  n1 hears n3, n2 hears n3
  3301.650 ms  n3 set_add cart e03: done (quorum, 2 of 3) after 0.550 ms
  3302.050 ms  n1 hears n2 n3
  3302.250 ms  n2 hears n1, n3 hears n1
  4302.200 ms  n1 set_add cart e11: done (quorum, 2 of 3) after 0.550 ms
  4302.600 ms  n2 hears n1 n3
  4302.800 ms  n1 hears n2, n3 hears n2
  5302.750 ms  n2 set_add cart e12: done (quorum, 2 of 3) after 0.550 ms
  5303.150 ms  n3 hears n1 n2
  5303.350 ms  n1 hears n3, n2 hears n3
  6303.300 ms  n3 set_add cart e13: done (quorum, 2 of 3) after 0.550 ms
  6303.700 ms  n1 hears n2 n3
  6303.900 ms  n2 hears n1, n3 hears n1
  7303.850 ms  n1 set_add cart e21: done (quorum, 2 of 3) after 0.550 ms
  7304.250 ms  n2 hears n1 n3
  7304.450 ms  n1 hears n2, n3 hears n2
  8304.400 ms  n2 set_add cart e22: done (quorum, 2 of 3) after 0.550 ms
  8304.800 ms  n3 hears n1 n2
  8305.000 ms  n1 hears n3, n2 hears n3
  9304.950 ms  n3 set_add cart e23: done (quorum, 2 of 3) after 0.550 ms
 39305.500 ms  n1 set_add cart mine: done (quorum, 2 of 3) after 0.550 ms
 39306.050 ms  n1 delete cart: done (quorum, 2 of 3) after 0.550 ms
 39306.450 ms  n2 get cart: {e01 e02 e03 e11 e12 e13 e21 e22 e23} (all, 3 of 3) after 0.400 ms
