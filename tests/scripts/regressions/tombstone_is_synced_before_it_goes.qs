# A node that lost its tombstone in a power cut, after the others had removed theirs, gave them the
# deleted value again. Now each owner synchronises its disk before it confirms a tombstone.
cluster nodes=3 n=3 sync=never seed=3 write_timeout=300ms read_timeout=300ms grace=600ms max_clock_drift=100ms
tick 10ms
put n1 color red level=all
tick 1s
delete n1 color level=all
tick 3s
expect n1 holds color nothing
power_cut n3
restart n3
tick 100ms
get n1 color level=all
expect n1 holds color nothing
---
     0.400 ms  all nodes hear each other
    10.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
  1011.100 ms  n1 delete color: done (all, 3 of 3) after 0.550 ms
  4011.500 ms  n3 hears n1 n2
  4011.700 ms  n1 hears n3, n2 hears n3
  4111.500 ms  n1 get color: nothing (all, 3 of 3) after 0.400 ms
