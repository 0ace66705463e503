# The only intact owner was down while a key was written, so it has forgotten no delete since. The
# snapshots of the others keep that key, however old they are.

cluster nodes=3 grace=100ms max_clock_drift=500ms
tick 1s
put n1 user ada level=all
delete n1 user level=all
tick 25s
crash n3
put n1 missed kept
disk n1 snapshot
disk n2 snapshot
tick 25s
crash n1
crash n2
restart n1 restored
restart n2 restored
restart n3
tick 5s
expect n1 holds missed kept
get n3 missed level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put user ada: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n1 delete user: done (all, 3 of 3) after 0.550 ms
 26001.650 ms  n1 put missed kept: done (quorum, 2 of 3) after 0.550 ms
 28100.000 ms  n1 suspects n3, score 2.10
 28100.000 ms  n2 suspects n3, score 2.10
 29100.000 ms  n1 marks n3 down
 29100.000 ms  n2 marks n3 down
 51002.050 ms  all nodes hear each other
 53102.750 ms  n2 lives in epoch 2
 53102.750 ms  n2 has read its data from the other owners
 53102.950 ms  n1 lives in epoch 2
 53102.950 ms  n1 has read its data from the other owners
 53102.950 ms  n3 lives in epoch 2
 56002.200 ms  n3 get missed: kept (all, 3 of 3) after 0.550 ms
