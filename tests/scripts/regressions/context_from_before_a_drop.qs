# A wrong clock has put the counters of a key far ahead. After a drop they begin at the clock again,
# but a context from before must not cover the new writes.
cluster nodes=3 clock_check=off conflict=vector_clock keyspace.1="s conflict=vector_clock" order.1="n3 7s drop s delete_data"
tick 1s
clock n1 offset=+300s
put n1 s1 ahead &
tick 3s
clock n1 offset=+0ms
tick 1s
put n1 s1 old level=all
get n1 s1 level=all as=before
tick 4s
put n1 s1 new level=all
put n2 s1 other context=before level=all
get n3 s1 level=all
---
     0.400 ms  all nodes hear each other
  1000.200 ms  n2 ignores n1, whose clock is 299999 ms ahead
  1000.200 ms  n3 ignores n1, whose clock is 299999 ms ahead
  3005.000 ms  n1 put s1 ahead: unknown after 2005.000 ms: timed out: 1 of 2 replicas answered
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  4000.200 ms  n2 ignores n1, whose clock is 299999 ms ahead
  4000.200 ms  n3 ignores n1, whose clock is 299999 ms ahead
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n3 marks n1 down
  4100.200 ms  n2 hears n1, n3 hears n1
  4200.200 ms  n2 learns that n1 does not hear it
  4200.200 ms  n3 learns that n1 does not hear it
  4200.200 ms  n1 hears n2 n3
  4200.400 ms  n2 hears n1, n3 hears n1
  5000.550 ms  n1 put s1 old: done (all, 3 of 3) after 0.550 ms
  5000.950 ms  n1 get s1: siblings old and ahead (all, 3 of 3) after 0.400 ms
  7001.100 ms  n3 lives in epoch 2
  7001.300 ms  n1 lives in epoch 2
  7001.300 ms  n2 lives in epoch 2
  7003.000 ms  n1 lives in epoch 3
  7003.200 ms  n2 lives in epoch 3
  7003.200 ms  n3 lives in epoch 3
  9001.500 ms  n1 put s1 new: done (all, 3 of 3) after 0.550 ms
  9002.050 ms  n2 put s1 other: done (all, 3 of 3) after 0.550 ms
  9002.450 ms  n3 get s1: siblings other and new (all, 3 of 3) after 0.400 ms
