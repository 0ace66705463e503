# A short cut makes all owners seem slow. Later increments still avoid the one whose disk hangs.
cluster nodes=5 n=3 conflict=crdt conflict.type=pn_counter
tick 1s
partition n2 | n1 n3 n4 n5
get n2 k level=all &
tick 200ms
heal
tick 10s
disk n4 slow=600s
add n2 k 1
tick 6s
add n2 k 1
---
     0.400 ms  all nodes hear each other
  6005.000 ms  n2 get k: not done after 5005.000 ms: timed out: 0 of 3 replicas answered
 13205.000 ms  n2 add k 1: unknown after 2005.000 ms: timed out: 0 of 2 replicas answered
 19205.950 ms  n2 add k 1: done (quorum, 2 of 3) after 0.950 ms
