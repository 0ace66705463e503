# Requests that wait for one key share a round. Each counts once, and learns its own result.
cluster nodes=3 n=3 seed=1 linearizable=k
tick 10ms
---
     0.400 ms  all nodes hear each other

# The owners accept the round of n1, which does not hear that.
atomic n1 k add 1 timeout=20ms &
atomic n1 k add 1 &
atomic n1 k add 1 &
tick 600us
cut n2 -> n1
cut n3 -> n1
tick 1ms
---
ok

# Another coordinator writes more often than a record has versions.
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
atomic n2 k add 10
---
    12.700 ms  n2 atomic k add 10: applied, 13 (quorum, 2 of 3) after 1.100 ms
    13.250 ms  n2 atomic k add 10: applied, 23 (quorum, 2 of 3) after 0.550 ms
    13.800 ms  n2 atomic k add 10: applied, 33 (quorum, 2 of 3) after 0.550 ms
    14.350 ms  n2 atomic k add 10: applied, 43 (quorum, 2 of 3) after 0.550 ms
    14.900 ms  n2 atomic k add 10: applied, 53 (quorum, 2 of 3) after 0.550 ms
    15.450 ms  n2 atomic k add 10: applied, 63 (quorum, 2 of 3) after 0.550 ms
    16.000 ms  n2 atomic k add 10: applied, 73 (quorum, 2 of 3) after 0.550 ms
    16.550 ms  n2 atomic k add 10: applied, 83 (quorum, 2 of 3) after 0.550 ms
    17.100 ms  n2 atomic k add 10: applied, 93 (quorum, 2 of 3) after 0.550 ms

# The first request times out. The others find that they are done, and a new one joins them.
tick 30ms
atomic n1 k add 100 &
heal
settle
get n3 k
---
    35.000 ms  n1 atomic k add 1: unknown after 25.000 ms: timed out: 1 of 2 replicas answered
    91.100 ms  n1 atomic k add 1: applied, 2 (quorum, 2 of 3) after 81.100 ms
    91.100 ms  n1 atomic k add 1: applied, 3 (quorum, 2 of 3) after 81.100 ms
    91.100 ms  n1 atomic k add 100: applied, 193 (quorum, 2 of 3) after 44.000 ms
    97.100 ms  settled
    97.500 ms  n3 get k: 193 (quorum, 2 of 3) after 0.400 ms
