# n4 counts on after its copy was rebuilt. It took another actor one change too late, and an
# increment was lost.
cluster nodes=5 n=3 conflict=crdt conflict.type=pn_counter read="constant(5ms)"
tick 10ms
add n4 x 5 level=all
hold n1 -> n5
hold n1 -> n2
add n1 x 3 &
tick 15ms
disk n4 rot
get n5 x level=all &
tick 7ms
add n4 x 2 &
tick 10ms
release n1 -> n5
release n1 -> n2
settle
get n2 x
---
     0.400 ms  all nodes hear each other
    20.550 ms  n4 add x 5: done (all, 3 of 3) after 10.550 ms
    53.100 ms  n1 add x 3: done (quorum, 2 of 3) after 32.550 ms
    57.900 ms  n4 add x 2: done (quorum, 2 of 3) after 15.350 ms
  2685.400 ms  n5 get x: 10 (all, 3 of 3) after 2649.850 ms
  2752.550 ms  settled
  2757.950 ms  n2 get x: 10 (quorum, 2 of 3) after 5.400 ms
