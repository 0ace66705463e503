# A drop ends the scans that may have met its keys. One of another prefix goes on.
cluster nodes=3 n=3 keyspace.1="cart/ conflict=or_set" order.1="n2 2s drop cart/ delete_data"
tick 1s
put n1 user1 ann
tick 900ms
disk n1 slow=150ms
disk n3 slow=150ms
tick 2550ms
scan n2 prefix=user timeout=10s &
tick 2s
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put user1 ann: done (quorum, 2 of 3) after 0.550 ms
  2751.000 ms  n2 lives in epoch 2
  2751.200 ms  n1 lives in epoch 2
  2751.200 ms  n3 lives in epoch 2
  4253.200 ms  n3 lives in epoch 3
  4253.400 ms  n1 lives in epoch 3
  4253.400 ms  n2 lives in epoch 3
  4600.950 ms  n2 scan prefix=user limit=100 detail=values: user1=ann, end (quorum, 2 of 3) after 150.400 ms
