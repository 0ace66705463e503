# The clock of n2 steps ahead by more than Ann's lease lasts. Bob gets the lease through n2 only
# once its time has really passed. His own lease is from after the step, and ends on time.

cluster nodes=3 linearizable=lock/
tick 1s
atomic n1 lock/a put ann ttl=8s if=absent
clock n2 offset=+9s
tick 7s
atomic n2 lock/a put bob ttl=2s if=absent
tick 1100ms
atomic n2 lock/a put bob ttl=2s if=absent
tick 2100ms
get n2 lock/a
---
     0.400 ms  all nodes hear each other
  1001.500 ms  n1 atomic lock/a put ann ttl=8s if=absent: applied (quorum, 2 of 3) after 1.500 ms
  8001.900 ms  n2 atomic lock/a put bob ttl=2s if=absent: skipped (quorum, 2 of 3) after 0.400 ms
  9103.400 ms  n2 atomic lock/a put bob ttl=2s if=absent: applied (quorum, 2 of 3) after 1.500 ms
 11204.900 ms  n2 get lock/a: nothing (quorum, 2 of 3) after 1.500 ms
