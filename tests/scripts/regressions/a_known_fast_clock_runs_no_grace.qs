# Between two leaps of all clocks, the first owner knows that it is ahead. The value stays.
cluster nodes=3 n=3 grace=10s
tick 5s
owners k
put n1 k v ttl=720min
tick 5s
clock n1 offset=+1440min
clock n2 offset=+1440min
clock n3 offset=+1440min
tick 3s
clock n2 offset=+0ms
clock n3 offset=+0ms
tick 30s
get n2 k
put n1 z z
clock n1 offset=+1440min
clock n2 offset=+1440min
clock n3 offset=+1440min
tick 3s
clock n1 offset=+0ms
clock n2 offset=+0ms
clock n3 offset=+0ms
tick 15s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
k belongs to n1, n2, n3
  5000.550 ms  n1 put k v: done (quorum, 2 of 3) after 0.550 ms
 13100.200 ms  n2 ignores n1, whose clock is 86399999 ms ahead
 13100.200 ms  n3 ignores n1, whose clock is 86399999 ms ahead
 15100.000 ms  n2 suspects n1, score 2.10
 15100.000 ms  n3 suspects n1, score 2.10
 15200.000 ms  n1 suspects n2, score 2.10
 15200.000 ms  n1 suspects n3, score 2.10
 16100.000 ms  n2 marks n1 down
 16100.000 ms  n3 marks n1 down
 16200.000 ms  n1 marks n2 down
 16200.000 ms  n1 marks n3 down
 43000.950 ms  n2 get k: v (quorum, 2 of 3) after 0.400 ms
 43000.950 ms  n1 put z z: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 43200.200 ms  n2 learns that n1 does not hear it
 43200.200 ms  n3 learns that n1 does not hear it
 43200.200 ms  n1 hears n2 n3
 43200.400 ms  n2 hears n1, n3 hears n1
 61001.350 ms  n1 get k: v (all, 3 of 3) after 0.400 ms
