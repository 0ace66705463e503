# Siblings that nobody can read any more must not block their key.
cluster nodes=3 n=3 conflict=vector_clock conflict.max_siblings=2
tick 500ms
put n1 s a ttl=1s
put n1 s b ttl=1s
tick 2s
put n1 s c
get n1 s
---
     0.400 ms  all nodes hear each other
   500.550 ms  n1 put s a: done (quorum, 2 of 3) after 0.550 ms
   501.100 ms  n1 put s b: done (quorum, 2 of 3) after 0.550 ms
  2501.650 ms  n1 put s c: done (quorum, 2 of 3) after 0.550 ms
  2502.050 ms  n1 get s: c (quorum, 2 of 3) after 0.400 ms
