# A node forgot with its restart that a write was from before its sender's freeze.
cluster nodes=5 n=3 grace=5s max_clock_drift=500ms read_timeout=5s write_timeout=2s
tick 3s
owners k1
link n4 -> n2 delay=constant(62s) ordered=false
put n4 k1 secret
link n4 -> n2 ordered=false
suspend n4
delete n1 k1 level=all
tick 60s
stored n2 k1
resume n4
tick 200ms
crash n2
restart n2
tick 3s
get n1 k1 level=all
---
     0.400 ms  all nodes hear each other
k1 belongs to n3, n1, n2
  3000.550 ms  n4 put k1 secret: done (quorum, 2 of 3) after 0.550 ms
  3001.100 ms  n1 delete k1: done (all, 3 of 3) after 0.550 ms
  5100.000 ms  n1 suspects n4, score 2.10
  5100.000 ms  n2 suspects n4, score 2.10
  5100.000 ms  n3 suspects n4, score 2.10
  5100.000 ms  n5 suspects n4, score 2.10
  6100.000 ms  n1 marks n4 down
  6100.000 ms  n2 marks n4 down
  6100.000 ms  n3 marks n4 down
  6100.000 ms  n5 marks n4 down
n2 holds k1: nothing
 63001.100 ms  n4 learns that n1 does not hear it
 63001.100 ms  n4 learns that n2 does not hear it
 63001.100 ms  n4 learns that n3 does not hear it
 63001.100 ms  n4 learns that n5 does not hear it
 63100.750 ms  n1 hears n4, n2 hears n4, n3 hears n4, n5 hears n4
 63100.950 ms  n4 hears n1 n2 n3 n5
 63201.500 ms  n2 hears n1 n3 n4 n5
 63201.700 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2
 66201.500 ms  n1 get k1: nothing (all, 3 of 3) after 0.400 ms
