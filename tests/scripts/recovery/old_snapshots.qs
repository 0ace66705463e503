# Two of three nodes return on snapshots from before a delete whose tombstone is gone. They drop
# what is older than that tombstone, and read it again from n3.

cluster nodes=3 grace=100ms max_clock_drift=500ms linearizable=lock/
tick 1s
put n1 kept yes level=all
put n1 user ada level=all
put n1 lock/a ann
tick 100ms
disk n1 snapshot
disk n2 snapshot
delete n1 user level=all
delete n1 lock/a
tick 25s
crash n1
crash n2
restart n1 restored
restart n2 restored
tick 5s
expect n1 holds user nothing
expect n2 holds user nothing
expect n3 holds user nothing
expect n1 holds lock/a nothing
expect n2 holds lock/a nothing
get n1 kept level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put kept yes: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n1 put user ada: done (all, 3 of 3) after 0.550 ms
  1002.200 ms  n1 put lock/a ann: done (quorum, 2 of 3) after 1.100 ms
  1102.750 ms  n1 delete user: done (all, 3 of 3) after 0.550 ms
  1103.300 ms  n1 delete lock/a: done (quorum, 2 of 3) after 0.550 ms
 26103.700 ms  n1 hears n2 n3, n2 hears n1 n3
 26103.900 ms  n3 hears n1 n2
 28204.400 ms  n2 lives in epoch 2
 28204.400 ms  n2 has read its data from the other owners
 28204.600 ms  n1 lives in epoch 2
 28204.600 ms  n1 has read its data from the other owners
 28204.600 ms  n3 lives in epoch 2
 31103.700 ms  n1 get kept: yes (all, 3 of 3) after 0.400 ms
