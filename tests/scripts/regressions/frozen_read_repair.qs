# A machine was frozen during a read. Its read repair then brought back what was deleted and collected.
cluster nodes=5 n=3 grace=100ms max_clock_drift=500ms
tick 2s
owners x
cut n3 -> n5
put n3 x old
crash n3
heal
hold n4 -> n1
get n1 x level=all &
tick 2ms
suspend n1
restart n3
delete n2 x level=all
tick 60s
stored n4 x
resume n1
tick 1ms
release n4 -> n1
tick 5s
get n2 x level=all
expect n4 holds x nothing
expect n2 holds x nothing
---
     0.400 ms  all nodes hear each other
x belongs to n4, n5, n2
  2000.550 ms  n3 put x old: done (quorum, 2 of 3) after 0.550 ms
  2002.950 ms  n3 hears n2 n4 n5
  2003.100 ms  n2 delete x: done (all, 3 of 3) after 0.550 ms
  2003.150 ms  n2 hears n3, n4 hears n3, n5 hears n3
  3002.550 ms  n3 marks n1 down
  4100.000 ms  n2 suspects n1, score 2.10
  4100.000 ms  n4 suspects n1, score 2.10
  4100.000 ms  n5 suspects n1, score 2.10
  5100.000 ms  n2 marks n1 down
  5100.000 ms  n4 marks n1 down
  5100.000 ms  n5 marks n1 down
n4 holds x: nothing
 62003.100 ms  n1 get x: not done after 60002.550 ms: timed out: 2 of 3 replicas answered
 62003.100 ms  n1 learns that n3 does not hear it
 62003.100 ms  n1 learns that n2 does not hear it
 62003.100 ms  n1 learns that n5 does not hear it
 62003.300 ms  n3 hears n1
 62003.500 ms  n1 hears n3
 62004.100 ms  n1 learns that n4 does not hear it
 62100.750 ms  n2 hears n1, n4 hears n1, n5 hears n1
 62100.950 ms  n1 hears n2 n4 n5
 67004.500 ms  n2 get x: nothing (all, 3 of 3) after 0.400 ms
