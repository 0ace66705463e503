# The results of atomic updates.
cluster nodes=3 n=3 seed=1 linearizable=k
tick 10ms
---
     0.400 ms  all nodes hear each other

atomic n1 k delete
atomic n1 k put 1 if=present
atomic n1 k append 1
atomic n1 k add 2
atomic n1 k add_float 0.1
atomic n1 k add 1
---
    10.400 ms  n1 atomic k delete: skipped (quorum, 2 of 3) after 0.400 ms
    10.800 ms  n1 atomic k put 1 if=present: skipped (quorum, 2 of 3) after 0.400 ms
    11.900 ms  n1 atomic k append 1: applied (quorum, 2 of 3) after 1.100 ms
    12.450 ms  n1 atomic k add 2: applied, 3 (quorum, 2 of 3) after 0.550 ms
    13.000 ms  n1 atomic k add_float 0.1: applied, 3.1 (quorum, 2 of 3) after 0.550 ms
    13.550 ms  n1 atomic k add 1: not a number (quorum, 2 of 3) after 0.550 ms

atomic n1 k expire ttl=1s if=extends
atomic n1 k expire ttl=1s if=shortens_expiring
atomic n1 k expire ttl=1s if=shortens
atomic n1 k expire ttl=2s if=persistent
atomic n1 k expire ttl=2s if=extends
atomic n1 k put 9223372036854775807 ttl=keep return=previous
atomic n1 k add 1
atomic n1 k expire ttl=never if=expiring
atomic n1 k expire at=1
atomic n1 k delete
---
    13.950 ms  n1 atomic k expire ttl=1s if=extends: skipped (quorum, 2 of 3) after 0.400 ms
    14.350 ms  n1 atomic k expire ttl=1s if=shortens_expiring: skipped (quorum, 2 of 3) after 0.400 ms
    15.300 ms  n1 atomic k expire ttl=1s if=shortens: applied (quorum, 2 of 3) after 0.950 ms
    15.700 ms  n1 atomic k expire ttl=2s if=persistent: skipped (quorum, 2 of 3) after 0.400 ms
    16.650 ms  n1 atomic k expire ttl=2s if=extends: applied (quorum, 2 of 3) after 0.950 ms
    17.200 ms  n1 atomic k put 9223372036854775807 ttl=keep return=previous: applied, 3.1 (quorum, 2 of 3) after 0.550 ms
    17.750 ms  n1 atomic k add 1: overflow (quorum, 2 of 3) after 0.550 ms
    18.700 ms  n1 atomic k expire ttl=never if=expiring: applied (quorum, 2 of 3) after 0.950 ms
    19.650 ms  n1 atomic k expire at=1: applied (quorum, 2 of 3) after 0.950 ms
    20.050 ms  n1 atomic k delete: skipped (quorum, 2 of 3) after 0.400 ms
