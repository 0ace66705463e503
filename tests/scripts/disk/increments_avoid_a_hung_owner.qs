# An increment is never sent twice. So only the first one may meet an owner whose disk hangs, even if
# they are seldom.
cluster nodes=5 n=3 conflict=crdt conflict.type=pn_counter
tick 1s
disk n4 slow=60s
add n2 k 1
tick 6s
add n2 k 1
tick 6s
add n2 k 1
---
     0.400 ms  all nodes hear each other
  3005.000 ms  n2 add k 1: unknown after 2005.000 ms: timed out: 0 of 2 replicas answered
  9005.950 ms  n2 add k 1: done (quorum, 2 of 3) after 0.950 ms
 15006.900 ms  n2 add k 1: done (quorum, 2 of 3) after 0.950 ms

# Also if that owner coordinates them.
add n4 k 1
tick 6s
add n4 k 1
---
 17010.000 ms  n4 add k 1: unknown after 2003.100 ms: timed out: 0 of 2 replicas answered
 23010.950 ms  n4 add k 1: done (quorum, 2 of 3) after 0.950 ms
