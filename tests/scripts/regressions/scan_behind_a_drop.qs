# Behind the fence of a drop, a node cannot know whether the others have ended it. So a scan of all
# keys must not show its values.
cluster nodes=3 delay="constant(10ms)" keyspace.1="s conflict=vector_clock" order.1="n1 2s drop s delete_data"
tick 1s
put n1 s1 old level=all
tick 1040ms
get n3 s1
scan n3 limit=10 detail=values timeout=30ms
tick 3s
scan n3 limit=10 detail=values
---
    20.000 ms  all nodes hear each other
  1020.150 ms  n1 put s1 old: done (all, 3 of 3) after 20.150 ms
  2040.300 ms  n1 lives in epoch 2
  2050.300 ms  n2 lives in epoch 2
  2050.300 ms  n3 lives in epoch 2
  2060.150 ms  n3 get s1: not done after 0.000 ms: overloaded: keyspace `s*` is being dropped, which needs all members; retry later
  2095.000 ms  n3 scan limit=10 detail=values: not done after 34.850 ms: timed out: 0 of 2 replicas answered
  2120.600 ms  n1 lives in epoch 3
  2130.600 ms  n2 lives in epoch 3
  2130.600 ms  n3 lives in epoch 3
  5115.000 ms  n3 scan limit=10 detail=values: end (quorum, 2 of 3) after 20.000 ms
