# A get that is only slow has seen no write in progress. It proposes nothing, so it needs no disk.
cluster nodes=3 n=3 linearizable=k delay=constant(120ms)
tick 2s
put n1 k 0
tick 1s
disk n2 critical
disk n3 critical
get n1 k
---
   220.000 ms  n2 learns that n1 does not hear it
   220.000 ms  n3 learns that n1 does not hear it
   220.000 ms  n1 learns that n2 does not hear it
   220.000 ms  n3 learns that n2 does not hear it
   220.000 ms  n1 learns that n3 does not hear it
   220.000 ms  n2 learns that n3 does not hear it
   240.000 ms  all nodes hear each other
  2845.300 ms  n1 put k 0: done (quorum, 2 of 3) after 845.300 ms
  4085.300 ms  n1 get k: 0 (quorum, 2 of 3) after 240.000 ms
