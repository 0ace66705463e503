# n3 misses the end of the join, and keeps k0, which is deleted and collected. n2 loses its disk and
# first meets only n3. It must not copy k0.
cluster nodes=4 members=3 n=3 max_clock_drift=500ms grace=100ms
tick 300ms
put n1 k0 old level=all
join n4
tick 2100ms
crash n3
tick 6s
delete n1 k0
tick 20s
crash n2
partition n2 n3 | n1 n4
tick 1s
restart n2 empty
restart n3
tick 6s
heal
tick 10s
get n1 k0 level=all
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
   300.550 ms  n1 put k0 old: done (all, 3 of 3) after 0.550 ms
   301.650 ms  n1 lives in epoch 2
   301.850 ms  n2 lives in epoch 2
   301.850 ms  n3 lives in epoch 2
   302.050 ms  n4 hears n1 n2 n3
   302.250 ms  n1 hears n4, n2 hears n4, n3 hears n4
  2303.300 ms  n4 has read its data from the other owners
  2501.100 ms  n1 lives in epoch 3
  2501.300 ms  n2 lives in epoch 3
  2501.300 ms  n4 lives in epoch 3
  4401.650 ms  n4 suspects n3, score 2.00
  4500.000 ms  n1 suspects n3, score 2.10
  4500.000 ms  n2 suspects n3, score 2.10
  5401.650 ms  n4 marks n3 down
  5500.000 ms  n1 marks n3 down
  5500.000 ms  n2 marks n3 down
  8401.100 ms  n1 delete k0: done (quorum, 2 of 3) after 0.550 ms
 29401.500 ms  n2 lives in epoch 2
 29401.500 ms  n2 hears n3, n3 hears n2
 30401.100 ms  n2 marks n1 down
 30401.100 ms  n3 marks n1 down
 30401.100 ms  n3 marks n4 down
 30401.650 ms  n4 suspects n2, score 2.00
 30500.000 ms  n1 suspects n2, score 2.10
 30501.100 ms  n2 marks n4 down
 31401.650 ms  n4 marks n2 down
 31500.000 ms  n1 marks n2 down
 35402.050 ms  n4 hears n2 n3
 35402.250 ms  n2 lives in epoch 3
 35402.250 ms  n2 hears n4
 35402.250 ms  n3 lives in epoch 3
 35402.250 ms  n3 hears n4
 35500.400 ms  n1 hears n2 n3
 35500.600 ms  n2 hears n1, n3 hears n1
 37701.200 ms  n2 has read its data from the other owners
 45401.500 ms  n1 get k0: nothing (all, 3 of 3) after 0.400 ms
