# As short_freeze, but the wall clock of the frozen machine is not right yet. Only its peers show the freeze.
cluster nodes=5 n=3 conflict=vector_clock
tick 2s
hold n4 -> n1
put n1 x ann &
tick 2ms
suspend n1
crash n4
restart n4 empty
tick 1990ms
clock n1 offset=-1990ms
resume n1
tick 30ms
cut n1 -> n2
release n4 -> n1
tick 5ms
stored n4 x
stored n5 x
stored n2 x
cut n2 -> n5
cut n1 -> n4
get n2 x
settle
---
     0.400 ms  all nodes hear each other
  2002.400 ms  n4 hears n2 n3 n5
  2002.600 ms  n2 hears n4, n3 hears n4, n5 hears n4
  3002.000 ms  n4 marks n1 down
  4022.000 ms  n1 learns that n4 does not hear it
  4022.200 ms  n4 hears n1
  4022.200 ms  n4 has read its data from the other owners
  4022.400 ms  n1 hears n4
n4 holds x: nothing
n5 holds x: nothing
n2 holds x: nothing
  4027.400 ms  n2 get x: nothing (quorum, 2 of 3) after 0.400 ms
  4045.000 ms  n1 put x ann: unknown after 2045.000 ms: timed out: 1 of 2 replicas answered
  4047.400 ms  settled
