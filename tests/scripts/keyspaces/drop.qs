# Values prevent a drop unless the operator gives them up. Nested keyspaces stay.
cluster nodes=3 n=3 keyspace.1="cart/ conflict=or_set" keyspace.2="cart/note/ w=all" order.1="n1 1s drop cart/" order.2="n2 3s drop cart/ delete_data"
tick 100ms
set_add n1 cart/1 tea
put n1 cart/note/1 fragile
tick 2s
keyspaces n3
get n3 cart/1
---
     0.400 ms  all nodes hear each other
   100.550 ms  n1 set_add cart/1 tea: done (quorum, 2 of 3) after 0.550 ms
   101.100 ms  n1 put cart/note/1 fragile: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n1 lives in epoch 2
  1001.300 ms  n2 lives in epoch 2
  1001.300 ms  n3 lives in epoch 2
  1003.000 ms  n1 lives in epoch 3
  1003.200 ms  n2 lives in epoch 3
  1003.200 ms  n3 lives in epoch 3
n3 has cart/ conflict=or_set
n3 has cart/note/ w=all
n3 has not dropped cart/ conflict=or_set: n1 holds values in it; `--delete-data` deletes them for good
  2101.500 ms  n3 get cart/1: {tea} (quorum, 2 of 3) after 0.400 ms

tick 3s
keyspaces n3
expect n1 holds cart/1 nothing
get n3 cart/note/1
put n3 cart/1 plain
get n1 cart/1
---
  3001.100 ms  n2 lives in epoch 4
  3001.300 ms  n1 lives in epoch 4
  3001.300 ms  n3 lives in epoch 4
  3003.000 ms  n1 lives in epoch 5
  3003.200 ms  n2 lives in epoch 5
  3003.200 ms  n3 lives in epoch 5
n3 has cart/note/ w=all
  5101.900 ms  n3 get cart/note/1: fragile (quorum, 2 of 3) after 0.400 ms
  5102.450 ms  n3 put cart/1 plain: done (quorum, 2 of 3) after 0.550 ms
  5102.850 ms  n1 get cart/1: plain (quorum, 2 of 3) after 0.400 ms
