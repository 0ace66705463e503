# Nothing can finish an increment whose owner is silent. It kept its room until the client's deadline.
cluster nodes=5 n=3 seed=1 conflict=crdt conflict.type=pn_counter
tick 500ms
partition n1 | n2 n3 n4 n5
add n1 visits 5 timeout=5min &
tick 5ms
heal
tick 10s
status n1
---
     0.400 ms  all nodes hear each other
  2505.000 ms  n1 add visits 5: unknown after 2005.000 ms: timed out: 0 of 2 replicas answered
n1 runs, ready, epoch 1; sees n2 up, n3 up, n4 up, n5 up
