# The votes of several recoveries have waited for n5 during its pause. They must not exceed its queue.
cluster nodes=5 write_timeout=300ms in_flight=1 read=constant(1ms) locations=east:2,west:2,north:1 n=east:1,north:1,west:2 consent=100ms
crash n5
restart n5 empty
crash n4
tick 2s
restart n4 empty
crash n3
tick 1s
restart n3 empty
crash n2
tick 2s
restart n2 empty
put n5 k2 v127 retries=2
pause n5
tick 2s
resume n5
tick 6500ms
status n5
---
     0.200 ms  n1 learns that n5 does not hear it
     0.200 ms  n2 learns that n5 does not hear it
     0.200 ms  n3 learns that n5 does not hear it
     0.400 ms  n1 hears n2 n3 n5, n2 hears n1 n3 n5, n3 hears n1 n2 n5, n5 hears n1 n2 n3
  2000.400 ms  n1 hears n4, n2 hears n4, n4 hears n1 n2 n5, n5 hears n4
  2703.100 ms  n5 lives in epoch 2
  2703.100 ms  n5 has read its data from the other owners
  2703.300 ms  n1 lives in epoch 2
  2703.300 ms  n2 lives in epoch 2
  2703.300 ms  n4 lives in epoch 2
  2803.100 ms  n5 lives in epoch 3
  2803.300 ms  n1 lives in epoch 3
  2803.300 ms  n2 lives in epoch 3
  2803.300 ms  n4 lives in epoch 3
  3000.400 ms  n1 hears n3, n3 hears n1 n4 n5, n4 hears n3, n5 hears n3
  3100.400 ms  n3 lives in epoch 3
  5000.400 ms  n1 hears n2, n2 hears n1 n3 n4 n5, n3 hears n2, n4 hears n2, n5 hears n2
  5010.400 ms  n5 put k2 v127: unknown after 10.400 ms: too many replicas refused: 0 of 3 answered; n4: this replica has an empty disk and reads its data from the others, which must run
  5100.400 ms  n2 lives in epoch 3
  7010.400 ms  n5 was paused for 1910 ms beyond its heartbeat and suspects nobody
  7803.100 ms  n2 lives in epoch 4
  7803.300 ms  n1 lives in epoch 4
  7803.300 ms  n3 lives in epoch 4
  7803.300 ms  n5 lives in epoch 4
  7803.300 ms  n4 lives in epoch 4
  8203.100 ms  n2 lives in epoch 5
  8203.100 ms  n2 has read its data from the other owners
  8203.300 ms  n1 lives in epoch 5
  8203.300 ms  n3 lives in epoch 5
  8203.300 ms  n4 lives in epoch 5
  8203.300 ms  n5 lives in epoch 5
  8313.500 ms  n5 lives in epoch 6
  8313.700 ms  n1 lives in epoch 6
  8313.700 ms  n2 lives in epoch 6
  8313.700 ms  n3 lives in epoch 6
  8313.700 ms  n4 lives in epoch 6
  8431.400 ms  n4 has read its data from the other owners
  8433.150 ms  n3 has read its data from the other owners
  8603.100 ms  n1 lives in epoch 7
  8603.300 ms  n2 lives in epoch 7
  8603.300 ms  n3 lives in epoch 7
  8603.300 ms  n4 lives in epoch 7
  8603.300 ms  n5 lives in epoch 7
n5 runs, ready, epoch 7; sees n1 up, n2 up, n3 up, n4 up
n5 counts hints 4, hints done 4, late answers 6, refused for a higher ballot 1, refused as overloaded 6, refused as expired 5, pauses 1
