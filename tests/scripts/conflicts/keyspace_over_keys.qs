# A keyspace is refused if any node holds a key with its prefix, even a single copy of a failed write.
cluster nodes=3 n=3 handoff=none
tick 10ms
partition n1 n2 | n3
put n3 user/1 ada timeout=50ms
heal
keyspace n1 user/ conflict=or_set
tick 1s
keyspaces n2
expect n1 holds user/1 nothing
expect n3 holds user/1 ada
---
     0.400 ms  all nodes hear each other
    65.000 ms  n3 put user/1 ada: unknown after 55.000 ms: timed out: 1 of 2 replicas answered
    66.100 ms  n1 lives in epoch 2
    66.300 ms  n2 lives in epoch 2
    66.300 ms  n3 lives in epoch 2
    68.200 ms  n3 lives in epoch 3
    68.400 ms  n1 lives in epoch 3
    68.400 ms  n2 lives in epoch 3
n2 has refused user/ conflict=or_set: n3 holds keys with that prefix; choose another prefix, or delete the keys

# A write that is still on its way to the disk counts, too.
disk n3 slow=400ms
partition n1 n2 | n3
put n3 late/1 bob level=one &
heal
keyspace n1 late/ linearizable
tick 2s
keyspaces n2
get n1 late/1 level=all
---
  1066.100 ms  n1 lives in epoch 4
  1066.300 ms  n2 lives in epoch 4
  1066.300 ms  n3 lives in epoch 4
  1900.300 ms  n3 put late/1 bob: done (one, 1 of 3) after 835.300 ms
  2401.100 ms  n3 lives in epoch 5
  2401.300 ms  n1 lives in epoch 5
  2401.300 ms  n2 lives in epoch 5
n2 has refused late/ linearizable: n3 holds keys with that prefix; choose another prefix, or delete the keys
  3465.950 ms  n1 get late/1: bob (all, 3 of 3) after 400.950 ms
