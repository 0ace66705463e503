# The same with three nodes, where a write at ALL needs n1.
cluster nodes=3 n=3 clock_check=off seed=1
tick 10ms
clock n1 offset=+600s
put n1 color red level=one
clock n1 offset=+0ms
tick 1s
put n1 shape white level=all
put n1 shape black level=quorum
tick 100ms
expect n1 holds shape black
---
     0.400 ms  all nodes hear each other
    10.150 ms  n1 put color red: done (one, 1 of 3) after 0.150 ms
    10.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
    10.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
  1010.700 ms  n1 put shape white: done (all, 3 of 3) after 0.550 ms
  1011.250 ms  n1 put shape black: done (quorum, 2 of 3) after 0.550 ms
