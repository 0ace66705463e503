# After its clock had jumped ahead and back, n1 took live values for expired and expired ones for live.
cluster nodes=3 n=3 clock_check=off seed=1
tick 10ms
clock n1 offset=+600s
put n1 x y level=one
clock n1 offset=+0ms
tick 1s
put n2 session alice ttl=60s
get n2 session
get n1 session
expect n1 holds session alice
put n1 lock held ttl=5s
tick 10s
get n2 lock
expect n2 holds lock nothing
---
     0.400 ms  all nodes hear each other
    10.150 ms  n1 put x y: done (one, 1 of 3) after 0.150 ms
    10.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
    10.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
  1010.700 ms  n2 put session alice: done (quorum, 2 of 3) after 0.550 ms
  1011.100 ms  n2 get session: alice (quorum, 2 of 3) after 0.400 ms
  1011.500 ms  n1 get session: alice (quorum, 2 of 3) after 0.400 ms
  1012.050 ms  n1 put lock held: done (quorum, 2 of 3) after 0.550 ms
 11012.450 ms  n2 get lock: nothing (quorum, 2 of 3) after 0.400 ms
