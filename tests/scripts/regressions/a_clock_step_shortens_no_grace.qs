# A peer's clock stepped forward, within the allowed drift, and that ended the second grace early.
cluster nodes=4 n=3 grace=7s read_timeout=5s write_timeout=2s
tick 1s
put n4 a old level=all
partition n3 | n1 n2 n4
delete n4 a
tick 30000ms
heal
cut n4 -> n3
cut n2 -> n3
tick 500ms
hold n1 -> n4
hold n1 -> n2
get n1 a &
tick 100ms
heal
tick 2s
clock n3 offset=+6s
tick 2700ms
stored n4 a
release n1 -> n4
release n1 -> n2
tick 5s
get n2 a level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n4 put a old: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n4 delete a: done (quorum, 2 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n3 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n3 down
 31100.400 ms  n1 hears n3, n3 hears n1
 31200.200 ms  n2 learns that n3 does not hear it
 31200.200 ms  n4 learns that n3 does not hear it
 31700.200 ms  n3 hears n2 n4
 31700.400 ms  n2 hears n3, n4 hears n3
 33600.000 ms  n2 suspects n1, score 2.10
 33600.000 ms  n4 suspects n1, score 2.10
 34600.000 ms  n2 marks n1 down
 34600.000 ms  n4 marks n1 down
 34700.200 ms  n1 learns that n2 does not hear it
 34700.200 ms  n1 learns that n4 does not hear it
n4 holds a: a tombstone (n4 at 1000.550 ms); record cc0c
 36301.100 ms  n2 hears n1, n4 hears n1
 36301.300 ms  n1 hears n4 n2
 36301.700 ms  n1 get a: nothing (quorum, 2 of 3) after 4800.600 ms
 41301.500 ms  n2 get a: nothing (all, 3 of 3) after 0.400 ms
