# A round trip takes longer than `hedge`. No write may need a second attempt, which lengthens the context.
cluster nodes=5 n=3 conflict=vector_clock delay="constant(30ms)"
tick 2s
get n1 x as=t
put n1 x v0 context=t
get n1 x as=t
put n1 x v1 context=t
get n1 x as=t
put n1 x v2 context=t
get n1 x as=t
put n1 x v3 context=t
get n1 x as=t
put n1 x v4 context=t
status n1
---
    60.000 ms  all nodes hear each other
  2060.000 ms  n1 get x: nothing (quorum, 2 of 3) after 60.000 ms
  2180.150 ms  n1 put x v0: done (quorum, 2 of 3) after 120.150 ms
  2240.150 ms  n1 get x: v0 (quorum, 2 of 3) after 60.000 ms
  2360.300 ms  n1 put x v1: done (quorum, 2 of 3) after 120.150 ms
  2420.300 ms  n1 get x: v1 (quorum, 2 of 3) after 60.000 ms
  2540.450 ms  n1 put x v2: done (quorum, 2 of 3) after 120.150 ms
  2600.450 ms  n1 get x: v2 (quorum, 2 of 3) after 60.000 ms
  2720.600 ms  n1 put x v3: done (quorum, 2 of 3) after 120.150 ms
  2780.600 ms  n1 get x: v3 (quorum, 2 of 3) after 60.000 ms
  2900.750 ms  n1 put x v4: done (quorum, 2 of 3) after 120.150 ms
n1 runs, ready, epoch 1; sees n2 up, n3 up, n4 up, n5 up
n1 waits for late acknowledgements 1
