# Tombstones do not prevent a keyspace. The members remove them, since their strategy is another.
cluster nodes=3 n=3
tick 1s
put n1 cart/1 plain level=all
delete n1 cart/1 level=all
keyspace n1 cart/ conflict=or_set
tick 2s
keyspaces n2
set_add n2 cart/1 tea
get n3 cart/1
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put cart/1 plain: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n1 delete cart/1: done (all, 3 of 3) after 0.550 ms
  1002.200 ms  n1 lives in epoch 2
  1002.400 ms  n2 lives in epoch 2
  1002.400 ms  n3 lives in epoch 2
  1004.500 ms  n1 lives in epoch 3
  1004.700 ms  n2 lives in epoch 3
  1004.700 ms  n3 lives in epoch 3
n2 has cart/ conflict=or_set
  3001.650 ms  n2 set_add cart/1 tea: done (quorum, 2 of 3) after 0.550 ms
  3002.050 ms  n3 get cart/1: {tea} (quorum, 2 of 3) after 0.400 ms
