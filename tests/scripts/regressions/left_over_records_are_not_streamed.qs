# `a` moves from n1 n2 n3 to n4 n2 n3. n1 dies before it has removed its copy, and `a` is deleted.
# When n2 has lost its disk, n1 must not give it the old value.
cluster nodes=4 members=3 n=3 grace=5s
tick 1s
put n2 a old level=all
join n4
tick 2250ms
crash n1
tick 10s
owners a
delete n2 a level=all
tick 60s
crash n2
tick 2s
restart n2 empty
tick 10s
expect n1 holds a old
restart n1
tick 10s
get n3 a level=all
expect n2 holds a nothing
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1000.550 ms  n2 put a old: done (all, 3 of 3) after 0.550 ms
  1001.650 ms  n1 lives in epoch 2
  1001.850 ms  n2 lives in epoch 2
  1001.850 ms  n3 lives in epoch 2
  1002.050 ms  n4 hears n1 n2 n3
  1002.250 ms  n1 hears n4, n2 hears n4, n3 hears n4
  3003.300 ms  n4 has read its data from the other owners
  3201.100 ms  n1 lives in epoch 3
  3201.300 ms  n2 lives in epoch 3
  3201.300 ms  n3 lives in epoch 3
  3201.300 ms  n4 lives in epoch 3
  5201.650 ms  n4 suspects n1, score 2.00
  5300.000 ms  n2 suspects n1, score 2.10
  5300.000 ms  n3 suspects n1, score 2.10
  6201.650 ms  n4 marks n1 down
  6300.000 ms  n2 marks n1 down
  6300.000 ms  n3 marks n1 down
a belongs to n4, n2, n3
 13251.100 ms  n2 delete a: done (all, 3 of 3) after 0.550 ms
 75201.650 ms  n4 suspects n2, score 2.00
 75251.500 ms  n2 lives in epoch 3
 75251.500 ms  n2 hears n3
 75251.700 ms  n3 hears n2
 75302.050 ms  n4 hears n2
 75302.250 ms  n2 hears n4
 76251.100 ms  n2 marks n1 down
 85251.500 ms  n1 hears n2 n3 n4, n2 hears n1
 85251.700 ms  n3 hears n1, n4 hears n1
 85252.700 ms  n2 has read its data from the other owners
 95251.500 ms  n3 get a: nothing (all, 3 of 3) after 0.400 ms
