# The first operation finds out that a majority takes 700 ms. The next ones wait for that long.
cluster nodes=3 n=3 linearizable=k delay=constant(350ms)
tick 3s
get n1 k
put n1 k 1
get n1 k
---
   450.000 ms  n2 learns that n1 does not hear it
   450.000 ms  n3 learns that n1 does not hear it
   450.000 ms  n1 learns that n2 does not hear it
   450.000 ms  n3 learns that n2 does not hear it
   450.000 ms  n1 learns that n3 does not hear it
   450.000 ms  n2 learns that n3 does not hear it
   700.000 ms  all nodes hear each other
  4470.000 ms  n1 get k: nothing (quorum, 2 of 3) after 1470.000 ms
  5870.300 ms  n1 put k 1: done (quorum, 2 of 3) after 1400.300 ms
  6570.300 ms  n1 get k: 1 (quorum, 2 of 3) after 700.000 ms
