# A node that starts does not know the age of a batch, and took an old rebuild for a new one.
cluster nodes=5 n=3 read_timeout=5s write_timeout=500ms heartbeat=1s
tick 3s
owners k1
put n4 k1 old level=all
disk n2 flaky=100
get n4 k1 level=all timeout=10ms
tick 450ms
hold n3 -> n4
tick 100ms
hold n4 -> n2
release n3 -> n4
disk n2 flaky=0
cut n5 -> n3
tick 1ms
put n5 k1 new
stored n2 k1
crash n2
restart n2
tick 150ms
disk n2 flaky=100
get n5 k1 level=all timeout=10ms
tick 550ms
release n4 -> n2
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
  3000.550 ms  n4 put k1 old: done (all, 3 of 3) after 0.550 ms
  3015.000 ms  n4 get k1: not done after 14.450 ms: timed out: 2 of 3 replicas answered
  3566.550 ms  n5 put k1 new: done (quorum, 2 of 3) after 0.550 ms
n2 holds k1: new (n5 at 3566.000 ms); record 050a
  3566.950 ms  n2 hears n1 n3 n5
  3567.150 ms  n1 hears n2, n3 hears n2, n5 hears n2
  3730.000 ms  n5 get k1: not done after 13.450 ms: timed out: 1 of 3 replicas answered
  4280.000 ms  n2 hears n4
  4280.200 ms  n4 hears n2
n1 holds k1: new (n5 at 3566.000 ms); record 050a
n2 holds k1: new (n5 at 3566.000 ms); record 050a
n3 holds k1: old (n4 at 3000.000 ms); record 68b4
  4290.950 ms  n2 get k1: new (quorum, 2 of 3) after 0.950 ms
  4291.350 ms  n3 get k1: new (quorum, 2 of 3) after 0.400 ms
