# n1's clock was ahead when it wrote the key. Its next write was hidden by the first one and was
# acknowledged all the same.
cluster nodes=3 n=3 clock_check=off seed=1
tick 10ms
clock n1 offset=+600s
put n1 color early level=one
clock n1 offset=+0ms
tick 1s
put n1 color red level=all
get n2 color level=all
expect n2 holds color red
---
     0.400 ms  all nodes hear each other
    10.150 ms  n1 put color early: done (one, 1 of 3) after 0.150 ms
    10.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
    10.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
  1011.250 ms  n1 put color red: done (all, 3 of 3) after 1.100 ms
  1011.650 ms  n2 get color: red (all, 3 of 3) after 0.400 ms
