# One owner refuses for its full disk, and another one for a higher ballot. That is no reason to
# give up.
cluster nodes=4 n=3 linearizable=k
tick 10ms
disk n1 full
add n4 k 1
add n2 k 1 &
add n3 k 1 &
settle
---
     0.400 ms  all nodes hear each other
    11.100 ms  n4 add k 1: done (quorum, 2 of 3) after 1.100 ms
    13.150 ms  n2 add k 1: done (quorum, 2 of 3) after 2.050 ms
    16.100 ms  n3 add k 1: done (quorum, 2 of 3) after 5.000 ms
    21.100 ms  settled
