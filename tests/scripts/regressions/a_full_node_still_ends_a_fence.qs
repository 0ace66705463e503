# A repair takes the only place of n3, and waits for the fence that only n3 can end. Its proposal needs no place.
cluster nodes=5 n=5 conflict=crdt conflict.type=pn_counter detection=heartbeat detection.interval_ms=100 detection.suspect_after_ms=300 detection.down_after_ms=1000 in_flight=1 read=exponential(3ms) delay=exponential(10ms)
suspend n3
keyspace n3 s conflict=vector_clock w=one ttl=200ms
add n3 s1 -4 &
suspend n5
tick 3s
resume n3
resume n5
tick 6500ms
keyspaces n1
---
    15.439 ms  n2 hears n1
    15.634 ms  n1 hears n2
    21.866 ms  n4 hears n2
    29.506 ms  n2 hears n4
    34.556 ms  n4 hears n1
    36.246 ms  n1 hears n4
  1100.000 ms  n1 marks n3 down
  1100.000 ms  n1 marks n5 down
  1100.000 ms  n2 marks n3 down
  1100.000 ms  n2 marks n5 down
  1100.000 ms  n4 marks n3 down
  1100.000 ms  n4 marks n5 down
  3000.000 ms  n3 hears n4 n2 n1
  3000.000 ms  n3 learns that n4 does not hear it
  3000.000 ms  n3 learns that n1 does not hear it
  3000.000 ms  n3 learns that n2 does not hear it
  3000.000 ms  n5 hears n4 n2 n1
  3000.000 ms  n5 learns that n4 does not hear it
  3000.000 ms  n5 learns that n1 does not hear it
  3000.000 ms  n5 learns that n2 does not hear it
  3002.706 ms  n3 hears n5
  3004.441 ms  n1 hears n5
  3011.431 ms  n1 hears n3
  3011.856 ms  n4 hears n3
  3013.690 ms  n5 hears n3
  3014.890 ms  n5 hears n1
  3018.067 ms  n4 hears n5
  3018.850 ms  n2 hears n3
  3020.822 ms  n3 hears n4
  3023.498 ms  n3 add s1 -4: unknown after 3023.498 ms: too many replicas refused: 1 of 3 answered; n5: the deadline had passed
  3029.967 ms  n5 hears n4
  3030.068 ms  n2 hears n5
  3033.618 ms  n5 hears n2
  3035.354 ms  n3 hears n2
  3039.140 ms  n3 hears n1
  3157.837 ms  n3 lives in epoch 2
  3161.278 ms  n2 lives in epoch 2
  3168.169 ms  n4 lives in epoch 2
  3172.613 ms  n5 lives in epoch 2
  3200.146 ms  n1 lives in epoch 2
  3295.095 ms  n3 lives in epoch 3
  3295.443 ms  n1 lives in epoch 3
  3296.734 ms  n4 lives in epoch 3
  3309.469 ms  n5 lives in epoch 3
  3317.289 ms  n2 lives in epoch 3
n1 has refused s conflict=vector_clock w=one ttl=200ms: n3 holds keys with that prefix; choose another prefix, or delete the keys
