# A rebuild from before a restart replaced a write that the node had acknowledged since.
cluster nodes=5 n=3 read_timeout=5s write_timeout=2s
tick 1s
owners k1
put n4 k1 old level=all
disk n2 flaky=100
get n4 k1 level=all &
tick 1990ms
hold n3 -> n4
tick 20ms
disk n2 flaky=0
cut n5 -> n3
put n5 k1 new
stored n2 k1
crash n2
restart n2
tick 200ms
disk n2 flaky=100
get n5 k1 level=all timeout=10ms
tick 2050ms
release n3 -> n4
tick 10ms
disk n2 flaky=0
stored n1 k1
stored n2 k1
stored n3 k1
get n2 k1
get n3 k1
---
     0.400 ms  all nodes hear each other
k1 belongs to n3, n1, n2
  1000.550 ms  n4 put k1 old: done (all, 3 of 3) after 0.550 ms
  3011.100 ms  n5 put k1 new: done (quorum, 2 of 3) after 0.550 ms
n2 holds k1: new (n5 at 3010.550 ms); record f760
  3011.500 ms  n2 hears n1 n3 n4 n5
  3011.700 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2
  3225.000 ms  n5 get k1: not done after 13.900 ms: timed out: 1 of 3 replicas answered
  5000.000 ms  n4 suspects n3, score 2.10
  5100.000 ms  n3 suspects n5, score 2.10
  5275.000 ms  n4 hears n3
n1 holds k1: new (n5 at 3010.550 ms); record f760
n2 holds k1: new (n5 at 3010.550 ms); record f760
n3 holds k1: old (n4 at 1000.000 ms); record 148f
  5285.950 ms  n2 get k1: new (quorum, 2 of 3) after 0.950 ms
  5286.350 ms  n3 get k1: new (quorum, 2 of 3) after 0.400 ms
