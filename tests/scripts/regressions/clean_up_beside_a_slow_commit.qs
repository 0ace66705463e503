# `a` is first written just before n1 gives it away. n1 must remove it, although its commit is slow.
cluster nodes=4 members=3 n=3 grace=5s commit="constant(300ms)"
tick 1s
join n4
tick 4500ms
put n2 a old &
tick 10s
owners a
expect n1 holds a nothing
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  2500.800 ms  n1 lives in epoch 2
  2501.000 ms  n2 lives in epoch 2
  2501.000 ms  n3 lives in epoch 2
  2501.200 ms  n4 hears n1 n2 n3
  2501.400 ms  n1 hears n4, n2 hears n4, n3 hears n4
  4502.000 ms  n4 has read its data from the other owners
  5800.400 ms  n2 put a old: done (quorum, 2 of 3) after 300.400 ms
  6100.200 ms  n1 lives in epoch 3
  6100.400 ms  n2 lives in epoch 3
  6100.400 ms  n3 lives in epoch 3
  6100.400 ms  n4 lives in epoch 3
a belongs to n4, n2, n3
