# n3 misses a put, and takes the next one, which has a TTL.
cluster nodes=3 n=3 conflict=vector_clock conflict.siblings=newest
tick 300ms
crash n3
put n1 token old
tick 100ms
restart n3
tick 5ms
put n3 token new ttl=10s
get n2 token
tick 5s
get n2 token level=all
tick 6s
get n2 token level=all
---
     0.400 ms  all nodes hear each other
   300.550 ms  n1 put token old: done (quorum, 2 of 3) after 0.550 ms
   400.950 ms  n3 hears n1 n2
   401.150 ms  n1 hears n3, n2 hears n3
   406.100 ms  n3 put token new: done (quorum, 2 of 3) after 0.550 ms
   406.500 ms  n2 get token: new (quorum, 2 of 3) after 0.400 ms
  5406.900 ms  n2 get token: new (all, 3 of 3) after 0.400 ms
 11407.300 ms  n2 get token: nothing (all, 3 of 3) after 0.400 ms
