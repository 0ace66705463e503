# A node starts with a clock that is two days ahead. That hides a value which lives for a day, but
# the time between two runs does not count as passed, so the value is not stripped.

cluster nodes=1 n=1
tick 1s
put n1 session ann ttl=1440min
crash n1
clock n1 offset=+2880min
restart n1
tick 10s
get n1 session
crash n1
clock n1 offset=+0s
restart n1
tick 1s
expect n1 holds session ann
get n1 session
---
  1000.150 ms  n1 put session ann: done (quorum, 1 of 1) after 0.150 ms
 11000.150 ms  n1 get session: nothing (quorum, 1 of 1) after 0.000 ms
 12000.150 ms  n1 get session: ann (quorum, 1 of 1) after 0.000 ms
