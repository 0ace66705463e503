# While a step hides values, no write builds on their absence. A plain delete takes effect.

cluster nodes=1 n=1 linearizable=k
tick 1s
atomic n1 k1 put 41 ttl=60min
atomic n1 k2 put ann ttl=60min
clock n1 offset=+120min
tick 500ms
atomic n1 k1 add 1
atomic n1 k2 delete
clock n1 offset=+0s
tick 500ms
get n1 k1
get n1 k2
expect n1 holds k1 41
---
  1000.300 ms  n1 atomic k1 put 41 ttl=3600s: applied (quorum, 1 of 1) after 0.300 ms
  1000.600 ms  n1 atomic k2 put ann ttl=3600s: applied (quorum, 1 of 1) after 0.300 ms
  1500.750 ms  n1 atomic k1 add 1: not done after 0.150 ms: overloaded: the key's value may only seem expired, since the clock has stepped or the machine has just restarted, so only a plain put or delete can change it for now; retry later
  1500.900 ms  n1 atomic k2 delete: skipped (quorum, 1 of 1) after 0.150 ms
  2000.900 ms  n1 get k1: 41 (quorum, 1 of 1) after 0.000 ms
  2000.900 ms  n1 get k2: nothing (quorum, 1 of 1) after 0.000 ms
