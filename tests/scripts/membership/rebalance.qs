# All keys lie in one range, so three of five nodes have all the data. A rebalance splits that range
# and spreads it. A node is killed while the data moves, and no write is lost.
cluster nodes=5 partitioning=ranges partitioning.splits=["x"] order.1="n1 2s rebalance 200ms"
tick 1500ms
put n1 a 1
put n1 b 2
put n1 c 3
put n1 d 4
put n1 e 5
owners a
owners c
owners e
tick 1500ms
kill n2
put n1 c 6
restart n2
tick 10s
owners a
owners c
owners e
get n3 c level=all
expect n3 holds c 6
expect n2 holds c 6
expect n1 holds c nothing
get n4 e level=all
expect replicas agree e
---
     0.400 ms  all nodes hear each other
  1500.550 ms  n1 put a 1: done (quorum, 2 of 3) after 0.550 ms
  1501.100 ms  n1 put b 2: done (quorum, 2 of 3) after 0.550 ms
  1501.650 ms  n1 put c 3: done (quorum, 2 of 3) after 0.550 ms
  1502.200 ms  n1 put d 4: done (quorum, 2 of 3) after 0.550 ms
  1502.750 ms  n1 put e 5: done (quorum, 2 of 3) after 0.550 ms
a belongs to n1, n5, n4
c belongs to n1, n5, n4
e belongs to n1, n5, n4
  2401.100 ms  n1 lives in epoch 2
  2401.300 ms  n2 lives in epoch 2
  2401.300 ms  n3 lives in epoch 2
  2401.300 ms  n4 lives in epoch 2
  2401.300 ms  n5 lives in epoch 2
  3003.300 ms  n1 put c 6: done (quorum, 2 of 3) after 0.550 ms
  3003.700 ms  n2 hears n1 n3 n4 n5
  3003.900 ms  n1 hears n2, n3 hears n2, n4 hears n2, n5 hears n2
  4404.950 ms  n2 has read its data from the other owners
  4901.650 ms  n3 has read its data from the other owners
  5101.100 ms  n1 lives in epoch 3
  5101.300 ms  n2 lives in epoch 3
  5101.300 ms  n3 lives in epoch 3
  5101.300 ms  n4 lives in epoch 3
  5101.300 ms  n5 lives in epoch 3
a belongs to n1, n2, n3
c belongs to n3, n5, n2
e belongs to n1, n5, n4
 13003.700 ms  n3 get c: 6 (all, 3 of 3) after 0.400 ms
 13004.100 ms  n4 get e: 5 (all, 3 of 3) after 0.400 ms
