# A write gave up on a far owner after a third of its time, although the answer would have come in time.
cluster nodes=5 n=3 conflict=vector_clock delay="constant(350ms)"
tick 5s
get n1 x as=t
put n1 x v1 context=t
tick 3s
get n1 x as=t
put n1 x v2 context=t
tick 3s
get n1 x as=t
put n1 x v3 context=t
tick 3s
get n1 x as=t
put n1 x v4 context=t
tick 3s
status n1
---
   450.000 ms  n2 learns that n1 does not hear it
   450.000 ms  n3 learns that n1 does not hear it
   450.000 ms  n4 learns that n1 does not hear it
   450.000 ms  n5 learns that n1 does not hear it
   450.000 ms  n1 learns that n2 does not hear it
   450.000 ms  n3 learns that n2 does not hear it
   450.000 ms  n4 learns that n2 does not hear it
   450.000 ms  n5 learns that n2 does not hear it
   450.000 ms  n1 learns that n3 does not hear it
   450.000 ms  n2 learns that n3 does not hear it
   450.000 ms  n4 learns that n3 does not hear it
   450.000 ms  n5 learns that n3 does not hear it
   450.000 ms  n1 learns that n4 does not hear it
   450.000 ms  n2 learns that n4 does not hear it
   450.000 ms  n3 learns that n4 does not hear it
   450.000 ms  n5 learns that n4 does not hear it
   450.000 ms  n1 learns that n5 does not hear it
   450.000 ms  n2 learns that n5 does not hear it
   450.000 ms  n3 learns that n5 does not hear it
   450.000 ms  n4 learns that n5 does not hear it
   700.000 ms  all nodes hear each other
  5700.000 ms  n1 get x: nothing (quorum, 2 of 3) after 700.000 ms
  7100.150 ms  n1 put x v1: done (quorum, 2 of 3) after 1400.150 ms
 10800.150 ms  n1 get x: v1 (quorum, 2 of 3) after 700.000 ms
 12200.300 ms  n1 put x v2: done (quorum, 2 of 3) after 1400.150 ms
 15900.300 ms  n1 get x: v2 (quorum, 2 of 3) after 700.000 ms
 17300.450 ms  n1 put x v3: done (quorum, 2 of 3) after 1400.150 ms
 21000.450 ms  n1 get x: v3 (quorum, 2 of 3) after 700.000 ms
 22400.600 ms  n1 put x v4: done (quorum, 2 of 3) after 1400.150 ms
n1 runs, ready, epoch 1; sees n2 up, n3 up, n4 up, n5 up
