# A read error of a stand-in does not end the wait for its copies. The last read finds `new`.
cluster nodes=4 n=3 sloppy=on
tick 1s
owners a
put n1 a old level=all
partition n1 n4 | n2 n3
tick 5s
put n4 a new
disk n2 low
disk n3 low
heal
tick 2s
disk n1 flaky=50
leave n4
tick 60s
disk n1 flaky=0
stored n1 a
stored n2 a
stored n3 a
crash n1
disk n2 free
disk n3 free
restart n1 empty
tick 20s
get n2 a level=all
---
     0.400 ms  all nodes hear each other
a belongs to n4, n2, n3
  1000.550 ms  n1 put a old: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n3 down
  6001.100 ms  n4 put a new: done (quorum, 2 of 3) after 0.550 ms
  6100.400 ms  n1 hears n2 n3, n2 hears n1 n4, n3 hears n1 n4, n4 hears n2 n3
  8002.200 ms  n1 lives in epoch 2
  8002.400 ms  n2 lives in epoch 2
  8002.400 ms  n3 lives in epoch 2
  8002.400 ms  n4 lives in epoch 2
 10501.200 ms  n2 has read its data from the other owners
 10502.250 ms  n1 has read its data from the other owners
 13500.400 ms  n3 has read its data from the other owners
n1 holds a: new (n4 at 6000.550 ms); record 1b54
n2 holds a: old (n1 at 1000.000 ms); record ae7d
n3 holds a: old (n1 at 1000.000 ms); record ae7d
 68001.500 ms  n1 lives in epoch 2
 68001.500 ms  n1 hears n2 n3 n4
 68001.700 ms  n2 hears n1, n3 hears n1, n4 hears n1
 70003.500 ms  n1 has read its data from the other owners
 70102.200 ms  n1 lives in epoch 3
 70102.400 ms  n2 lives in epoch 3
 70102.400 ms  n3 lives in epoch 3
 70200.400 ms  n4 lives in epoch 3
 72200.000 ms  n4 suspects n1, score 2.10
 72200.000 ms  n4 suspects n2, score 2.10
 72200.000 ms  n4 suspects n3, score 2.10
 73200.000 ms  n4 marks n1 down
 73200.000 ms  n4 marks n2 down
 73200.000 ms  n4 marks n3 down
 88002.050 ms  n2 get a: new (all, 3 of 3) after 0.950 ms
