# As read_outlasts_a_disk.qs, but the answer of n1 grows old on a link that was always slow.
cluster nodes=4 n=3
tick 1s
put n1 k old level=all
link n1 -> n3 delay="constant(2500ms)"
crash n3
restart n3
tick 10s
cut n1 -> n2
cut n1 -> n4
cut n3 -> n4
hold n3 -> n2
put n1 k new &
tick 5ms
get n3 k &
tick 100ms
crash n1
heal
cut n3 -> n4
restart n1 empty
tick 2300ms
release n3 -> n2
tick 300ms
stored n1 k
stored n2 k
stored n4 k
get n4 k
get n1 k
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put k old: done (all, 3 of 3) after 0.550 ms
  1000.950 ms  n3 hears n2 n4
  1001.150 ms  n2 hears n3, n4 hears n3
  1100.750 ms  n1 learns that n3 does not hear it
  2000.550 ms  n3 marks n1 down
  3500.750 ms  n3 hears n1
  3500.950 ms  n1 hears n3
 11105.550 ms  n1 put k new: unknown after 105.000 ms: the connection to the coordinator is down
 11105.950 ms  n1 hears n2 n4
 11106.150 ms  n2 hears n1, n4 hears n1
 11300.750 ms  n1 learns that n3 does not hear it
 13100.000 ms  n2 suspects n3, score 2.10
 13100.000 ms  n4 suspects n3, score 2.10
 13405.550 ms  n2 hears n3
 13605.750 ms  n1 hears n3
 13700.750 ms  n3 hears n1
n1 holds k: old (an earlier actor at 1000.000 ms); record ae7d
n2 holds k: new (an earlier actor at 11000.550 ms); record 029c
n4 holds k: old (an earlier actor at 1000.000 ms); record ae7d
 13705.950 ms  n4 get k: old (quorum, 2 of 3) after 0.400 ms
 13706.350 ms  n1 get k: old (quorum, 2 of 3) after 0.400 ms
