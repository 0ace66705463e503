# Two freezes of the empty node did not make its question older, so a very old page was taken.
cluster nodes=5 n=4 grace=60s max_clock_drift=10s
tick 3s
put n4 g old level=all
crash n2
tick 2s
restart n2 empty
tick 1s
hold n1 -> n2
hold n3 -> n2
tick 5s
delete n4 g level=all
suspend n2
tick 80s
resume n2
clock n2 offset=+0ms
tick 17s
suspend n2
tick 70s
resume n2
clock n2 offset=+0ms
tick 17s
get n4 g level=all
stored n1 g
stored n2 g
release n1 -> n2
release n3 -> n2
tick 3s
stored n2 g
get n4 g level=all
---
     0.400 ms  all nodes hear each other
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
 13100.000 ms  n4 suspects n2, score 2.10
 13100.000 ms  n5 suspects n2, score 2.10
 14100.000 ms  n1 marks n2 down
 14100.000 ms  n3 marks n2 down
 14100.000 ms  n4 marks n2 down
 14100.000 ms  n5 marks n2 down
 91001.100 ms  n2 learns that n4 does not hear it
 91001.100 ms  n2 learns that n5 does not hear it
 91100.750 ms  n4 hears n2, n5 hears n2
 91100.950 ms  n2 hears n4 n5
 91200.750 ms  n1 learns that n2 does not hear it
 91200.750 ms  n3 learns that n2 does not hear it
110100.000 ms  n4 suspects n2, score 2.10
110100.000 ms  n5 suspects n2, score 2.10
111100.000 ms  n1 marks n2 down
111100.000 ms  n3 marks n2 down
111100.000 ms  n4 marks n2 down
111100.000 ms  n5 marks n2 down
178001.100 ms  n2 learns that n4 does not hear it
178001.100 ms  n2 learns that n5 does not hear it
178100.750 ms  n4 hears n2, n5 hears n2
178100.950 ms  n2 hears n4 n5
178200.750 ms  n1 learns that n2 does not hear it
178200.750 ms  n3 learns that n2 does not hear it
195001.500 ms  n4 get g: nothing (all, 4 of 4) after 0.400 ms
n1 holds g: nothing
n2 holds g: nothing
195001.500 ms  n2 hears n1
195001.500 ms  n2 learns that n1 does not hear it
195001.500 ms  n2 hears n1
195001.500 ms  n2 learns that n1 does not hear it
195001.500 ms  n2 hears n1 n3
195001.500 ms  n2 learns that n3 does not hear it
195001.500 ms  n2 hears n3
195001.500 ms  n2 learns that n3 does not hear it
195001.500 ms  n2 hears n3
195001.700 ms  n1 hears n2, n3 hears n2
195001.900 ms  n2 has read its data from the other owners
n2 holds g: nothing
198001.900 ms  n4 get g: nothing (all, 4 of 4) after 0.400 ms
