# Two writes had seen the same version, whose time was ahead of their coordinator's clock. Both were given
# the time just above it, and so the same version.
cluster nodes=3 n=3 clock_check=off seed=1
tick 10ms
clock n1 offset=+600s
put n1 color early level=one as=seen
clock n1 offset=+0ms
tick 1s
put n2 color red context=seen &
put n2 color blue context=seen &
settle
get n3 color level=all
expect replicas agree color
---
     0.400 ms  all nodes hear each other
    10.150 ms  n1 put color early: done (one, 1 of 3) after 0.150 ms
    10.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
    10.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
  1010.700 ms  n2 put color red: done (quorum, 2 of 3) after 0.550 ms
  1010.850 ms  n2 put color blue: done (quorum, 2 of 3) after 0.700 ms
  2020.150 ms  settled
  2020.550 ms  n3 get color: blue (all, 3 of 3) after 0.400 ms
