# A node that had just started took a write of unknown age, whose tombstone was gone.
cluster nodes=5 n=3 grace=5s max_clock_drift=500ms read_timeout=5s write_timeout=2s
tick 3s
hold n4 -> n2
put n4 k1 secret
delete n1 k1 level=all
tick 60s
crash n2
restart n2
release n4 -> n2
tick 1s
tick 3s
get n1 k1 level=all
---
     0.400 ms  all nodes hear each other
  3000.550 ms  n4 put k1 secret: done (quorum, 2 of 3) after 0.550 ms
  3001.100 ms  n1 delete k1: done (all, 3 of 3) after 0.550 ms
  5100.000 ms  n2 suspects n4, score 2.10
  6100.000 ms  n2 marks n4 down
  6200.200 ms  n4 learns that n2 does not hear it
 63001.100 ms  n2 learns that n4 does not hear it
 63001.300 ms  n4 hears n2
 63001.500 ms  n2 hears n1 n3 n4 n5
 63001.700 ms  n1 hears n2, n3 hears n2, n5 hears n2
 67001.500 ms  n1 get k1: nothing (all, 3 of 3) after 0.400 ms
