# For n1 alone a and b have expired. They must still be there.
cluster nodes=3 n=3 clock_check=off conflict=vector_clock conflict.max_siblings=2
tick 500ms
put n2 s a ttl=30min level=all
put n2 s b ttl=30min level=all
clock n1 offset=+3600s
put n1 s c
clock n1 offset=+0ms
tick 10s
get n2 s level=all
---
     0.400 ms  all nodes hear each other
   500.550 ms  n2 put s a: done (all, 3 of 3) after 0.550 ms
   501.100 ms  n2 put s b: done (all, 3 of 3) after 0.550 ms
   501.300 ms  n2 ignores n1, whose clock is 3599999 ms ahead
   501.300 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  2505.000 ms  n1 put s c: unknown after 2003.900 ms: timed out: 1 of 2 replicas answered
  2600.000 ms  n1 suspects n2, score 2.10
  2600.000 ms  n1 suspects n3, score 2.10
  2600.000 ms  n2 suspects n1, score 2.10
  2600.000 ms  n3 suspects n1, score 2.10
  2600.200 ms  n2 hears n1, n3 hears n1
  2700.200 ms  n1 hears n2 n3
 12505.400 ms  n2 get s: siblings c and a and b (all, 3 of 3) after 0.400 ms
