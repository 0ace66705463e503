# A key is written again and again with a time to live and without a context. What has long expired
# must not fill its record.
cluster nodes=3 n=3 conflict=vector_clock
tick 500ms
put n1 s a ttl=1s
put n1 s b ttl=1s
tick 15s
put n1 s c
tick 1s
stored n2 s
expect n2 holds s c
---
     0.400 ms  all nodes hear each other
   500.550 ms  n1 put s a: done (quorum, 2 of 3) after 0.550 ms
   501.100 ms  n1 put s b: done (quorum, 2 of 3) after 0.550 ms
 15501.650 ms  n1 put s c: done (quorum, 2 of 3) after 0.550 ms
n2 holds s: c (n1 at 15501.100 ms + 1); record 95c1
