# A paused peer took an old batch of the fast node. That made its clock seem right.
cluster nodes=3 n=3
tick 5s
put n1 k first
clock n1 offset=+30s
tick 5s
put n1 k refused level=one
pause n2
tick 40050ms
resume n2
tick 10s
put n1 k stale level=one
tick 5s
put n2 k good
tick 1s
clock n1 offset=+0ms
tick 2min
get n2 k level=all
---
     0.400 ms  all nodes hear each other
  5000.550 ms  n1 put k first: done (quorum, 2 of 3) after 0.550 ms
  5000.750 ms  n2 ignores n1, whose clock is 29999 ms ahead
  5000.750 ms  n3 ignores n1, whose clock is 29999 ms ahead
  7100.000 ms  n1 suspects n2, score 2.10
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n2 suspects n1, score 2.10
  7100.000 ms  n3 suspects n1, score 2.10
  8100.000 ms  n1 marks n2 down
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n2 marks n1 down
  8100.000 ms  n3 marks n1 down
 10000.550 ms  n1 put k refused: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 10100.200 ms  n3 ignores n1, whose clock is 29999 ms ahead
 12100.000 ms  n3 suspects n2, score 2.10
 13100.000 ms  n3 marks n2 down
 50050.550 ms  n2 was paused for 39950 ms beyond its heartbeat and suspects nobody
 50050.550 ms  n2 learns that n1 does not hear it
 50050.550 ms  n2 learns that n3 does not hear it
 50050.550 ms  n2 ignores n1, whose clock is 10049 ms ahead
 50050.750 ms  n3 hears n2
 50050.950 ms  n2 hears n3
 50100.200 ms  n3 ignores n1, whose clock is 29999 ms ahead
 53050.550 ms  n2 marks n1 down
 60050.550 ms  n1 put k stale: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 60100.200 ms  n2 ignores n1, whose clock is 29999 ms ahead
 60100.200 ms  n3 ignores n1, whose clock is 29999 ms ahead
 65051.100 ms  n2 put k good: done (quorum, 2 of 3) after 0.550 ms
 65100.200 ms  n2 ignores n1, whose clock is 29999 ms ahead
 65100.200 ms  n3 ignores n1, whose clock is 29999 ms ahead
 66200.200 ms  n2 learns that n1 does not hear it
 66200.200 ms  n3 learns that n1 does not hear it
 66200.200 ms  n1 hears n3
 66200.400 ms  n3 hears n1
 66250.750 ms  n1 hears n2
 66250.950 ms  n2 hears n1
186051.500 ms  n2 get k: good (all, 3 of 3) after 0.400 ms
