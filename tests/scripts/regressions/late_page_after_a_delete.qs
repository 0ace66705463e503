# A page for an empty node was held up for longer than a tombstone stays, and brought its value back.
cluster nodes=5 n=4 grace=4s max_clock_drift=500ms
tick 3s
owners g
put n4 g old level=all
crash n2
tick 2s
restart n2 empty
tick 1s
hold n1 -> n2
hold n3 -> n2
tick 5s
delete n4 g level=all
tick 30s
get n4 g level=all
stored n1 g
release n1 -> n2
release n3 -> n2
tick 3s
stored n2 g
get n4 g level=all
---
     0.400 ms  all nodes hear each other
g belongs to n4, n1, n5, n2
  3000.550 ms  n4 put g old: done (all, 4 of 4) after 0.550 ms
  5000.950 ms  n2 hears n1 n3 n4 n5
  5001.150 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2
  8000.550 ms  n2 suspects n1, score 2.00
  8000.550 ms  n2 suspects n3, score 2.00
  9000.550 ms  n2 marks n1 down
  9000.550 ms  n2 marks n3 down
  9100.750 ms  n1 learns that n2 does not hear it
  9100.750 ms  n3 learns that n2 does not hear it
 11001.100 ms  n4 delete g: done (all, 4 of 4) after 0.550 ms
 41001.500 ms  n4 get g: nothing (all, 4 of 4) after 0.400 ms
n1 holds g: nothing
 41001.500 ms  n2 hears n1 n3
 41001.700 ms  n1 hears n2, n3 hears n2
 41001.900 ms  n2 has read its data from the other owners
n2 holds g: nothing
 44001.900 ms  n4 get g: nothing (all, 4 of 4) after 0.400 ms
