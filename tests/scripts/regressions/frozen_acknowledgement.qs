# A machine was frozen during a write, and then counted the acknowledgement of a disk that was lost.
cluster nodes=5 n=3 conflict=vector_clock hedge=200ms
tick 2s
owners x
hold n4 -> n1
put n1 x ann &
tick 2ms
suspend n1
crash n4
tick 1100ms
restart n4 empty
tick 10s
resume n1
tick 100ms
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
x belongs to n4, n5, n2
  3102.400 ms  n4 hears n2 n3 n5
  3102.600 ms  n2 hears n4, n3 hears n4, n5 hears n4
  4100.000 ms  n2 suspects n1, score 2.10
  4100.000 ms  n3 suspects n1, score 2.10
  4100.000 ms  n5 suspects n1, score 2.10
  4102.000 ms  n4 marks n1 down
  5100.000 ms  n2 marks n1 down
  5100.000 ms  n3 marks n1 down
  5100.000 ms  n5 marks n1 down
 13102.000 ms  n1 put x ann: unknown after 11102.000 ms: timed out: 0 of 2 replicas answered
 13102.000 ms  n1 learns that n2 does not hear it
 13102.000 ms  n1 learns that n3 does not hear it
 13102.000 ms  n1 learns that n5 does not hear it
 13200.200 ms  n2 hears n1, n3 hears n1, n5 hears n1
 13200.400 ms  n1 hears n2 n3 n5
 13202.000 ms  n1 learns that n4 does not hear it
 13202.000 ms  n1 hears n4
 13202.200 ms  n4 hears n1
 13202.200 ms  n4 has read its data from the other owners
n4 holds x: nothing
n5 holds x: nothing
n2 holds x: nothing
 13207.400 ms  n2 get x: nothing (quorum, 2 of 3) after 0.400 ms
 13207.400 ms  settled
