# A read error passes, n2 acknowledges a write, and the error returns. The rebuild that the first
# error had started replaced the write.
cluster nodes=5 n=3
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
disk n2 flaky=100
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
n1 holds k1: new (n5 at 3010.550 ms); record f760
n2 holds k1: new (n5 at 3010.550 ms); record f760
n3 holds k1: old (n4 at 1000.000 ms); record 148f
  3022.050 ms  n2 get k1: new (quorum, 2 of 3) after 0.950 ms
  3022.450 ms  n3 get k1: new (quorum, 2 of 3) after 0.400 ms
