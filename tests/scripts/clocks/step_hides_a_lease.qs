# All clocks step past the end of a lease, so no peer can say whether that is right. The lease is
# hidden, but nobody else gets it. It is back when the clocks are, and ends at its time.

cluster nodes=3 linearizable=lock/
tick 1s
atomic n1 lock/a put ann ttl=8s if=absent
clock n1 offset=+9s
clock n2 offset=+9s
clock n3 offset=+9s
tick 500ms
get n2 lock/a
scan n2 prefix=lock/
atomic n2 lock/a put bob ttl=8s if=absent
clock n1 offset=+0s
clock n2 offset=+0s
clock n3 offset=+0s
tick 500ms
get n2 lock/a
tick 7s
atomic n2 lock/a put bob ttl=8s if=absent
expect n2 holds lock/a bob
---
     0.400 ms  all nodes hear each other
  1001.500 ms  n1 atomic lock/a put ann ttl=8s if=absent: applied (quorum, 2 of 3) after 1.500 ms
  1503.000 ms  n2 get lock/a: nothing (quorum, 2 of 3) after 1.500 ms
  1504.900 ms  n2 scan prefix=lock/ limit=100 detail=values: end (quorum, 2 of 3) after 1.900 ms
  1505.850 ms  n2 atomic lock/a put bob ttl=8s if=absent: not done after 0.950 ms: overloaded: the key's value may only seem expired, since the clock has stepped or the machine has just restarted, so only a plain put or delete can change it for now; retry later
  2006.250 ms  n2 get lock/a: ann (quorum, 2 of 3) after 0.400 ms
  9007.200 ms  n2 atomic lock/a put bob ttl=8s if=absent: applied (quorum, 2 of 3) after 0.950 ms
