# A lease has one holder until its time is over.
cluster nodes=3 n=3 seed=1 linearizable=k
tick 10ms
---
     0.400 ms  all nodes hear each other

atomic n1 k put ann ttl=100ms if=absent
tick 95ms
atomic n2 k put bob ttl=100ms if=absent return=previous
tick 10ms
atomic n2 k put bob ttl=1s if=absent
---
    11.500 ms  n1 atomic k put ann ttl=100ms if=absent: applied (quorum, 2 of 3) after 1.500 ms
   106.900 ms  n2 atomic k put bob ttl=100ms if=absent return=previous: skipped, ann (quorum, 2 of 3) after 0.400 ms
   118.400 ms  n2 atomic k put bob ttl=1s if=absent: applied (quorum, 2 of 3) after 1.500 ms

# The former holder can neither renew nor release it.
atomic n1 k expire ttl=1s equals=ann
atomic n1 k delete equals=ann
---
   118.800 ms  n1 atomic k expire ttl=1s equals=ann: skipped (quorum, 2 of 3) after 0.400 ms
   119.200 ms  n1 atomic k delete equals=ann: skipped (quorum, 2 of 3) after 0.400 ms

# n3 jumps ahead, and the hybrid clocks follow. The others still go by their own wall clocks.
clock n3 offset=+5s
tick 300ms
get n1 k
---
   419.600 ms  n1 get k: bob (quorum, 2 of 3) after 0.400 ms

# Its peers contradict the jump, so it ends the lease only when the time has passed, even in a scan.
scan n3
tick 1s
scan n3
get n1 k
---
   420.400 ms  n3 scan limit=100 detail=values: k=bob, end (quorum, 2 of 3) after 0.800 ms
  1422.300 ms  n3 scan limit=100 detail=values: end (quorum, 2 of 3) after 1.900 ms
  1422.700 ms  n1 get k: nothing (quorum, 2 of 3) after 0.400 ms

# A skew that the coordinator knows does not shorten a lease.
atomic n1 k put cat ttl=1s if=absent
tick 900ms
get n3 k
---
  1424.200 ms  n1 atomic k put cat ttl=1s if=absent: applied (quorum, 2 of 3) after 1.500 ms
  2324.600 ms  n3 get k: cat (quorum, 2 of 3) after 0.400 ms
