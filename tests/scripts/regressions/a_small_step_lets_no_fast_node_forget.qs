# Two of five nodes are ahead. A step of 20 ms looks like a freeze to one of them.
cluster nodes=5 n=3 heartbeat=1s gossip=1s seed=3
tick 5s
clock n4 offset=+60min
clock n1 offset=+60min
tick 30s
put n4 k refused
clock n4 offset=+3600020ms
tick 5s
put n4 k OLD
tick 20s
put n5 k NEW level=one
clock n4 offset=+0ms
clock n1 offset=+0ms
tick 20s
get n5 k level=all
---
     0.400 ms  all nodes hear each other
  5000.400 ms  n2 ignores n4, whose clock is 3599999 ms ahead
  5000.400 ms  n3 ignores n4, whose clock is 3599999 ms ahead
  5000.400 ms  n5 ignores n4, whose clock is 3599999 ms ahead
  5000.400 ms  n2 ignores n1, whose clock is 3599999 ms ahead
  5000.400 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  5000.400 ms  n5 ignores n1, whose clock is 3599999 ms ahead
  7100.000 ms  n1 suspects n2, score 2.10
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n1 suspects n5, score 2.10
  7100.000 ms  n2 suspects n1, score 2.10
  7100.000 ms  n2 suspects n4, score 2.10
  7100.000 ms  n3 suspects n1, score 2.10
  7100.000 ms  n3 suspects n4, score 2.10
  7100.000 ms  n4 suspects n2, score 2.10
  7100.000 ms  n4 suspects n3, score 2.10
  7100.000 ms  n4 suspects n5, score 2.10
  7100.000 ms  n5 suspects n1, score 2.10
  7100.000 ms  n5 suspects n4, score 2.10
  8100.000 ms  n1 marks n2 down
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n1 marks n5 down
  8100.000 ms  n2 marks n1 down
  8100.000 ms  n2 marks n4 down
  8100.000 ms  n3 marks n1 down
  8100.000 ms  n3 marks n4 down
  8100.000 ms  n4 marks n2 down
  8100.000 ms  n4 marks n3 down
  8100.000 ms  n4 marks n5 down
  8100.000 ms  n5 marks n1 down
  8100.000 ms  n5 marks n4 down
 35000.000 ms  n4 put k refused: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 35000.200 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 35000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 35000.200 ms  n5 ignores n4, whose clock is 3599999 ms ahead
 40000.000 ms  n4 put k OLD: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 40000.200 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 40000.200 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 40000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
 40000.200 ms  n2 ignores n4, whose clock is 3600019 ms ahead
 40000.200 ms  n3 ignores n4, whose clock is 3600019 ms ahead
 40000.200 ms  n5 ignores n4, whose clock is 3600019 ms ahead
 60000.150 ms  n5 put k NEW: done (one, 1 of 3) after 0.150 ms
 60000.200 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 60000.200 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 60000.200 ms  n4 ignores n1, whose clock is 3599999 ms ahead
 60000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
 60000.200 ms  n1 ignores n4, whose clock is 3600019 ms ahead
 60000.200 ms  n2 ignores n4, whose clock is 3600019 ms ahead
 60000.200 ms  n3 ignores n4, whose clock is 3600019 ms ahead
 60000.200 ms  n5 ignores n4, whose clock is 3600019 ms ahead
 61100.000 ms  n1 suspects n4, score 2.10
 61100.000 ms  n4 suspects n1, score 2.10
 62000.200 ms  n2 learns that n1 does not hear it
 62000.200 ms  n3 learns that n1 does not hear it
 62000.200 ms  n4 hears n1
 62000.200 ms  n5 learns that n1 does not hear it
 62000.200 ms  n1 hears n2 n3 n4, n4 hears n2 n3
 62000.200 ms  n2 learns that n4 does not hear it
 62000.200 ms  n3 learns that n4 does not hear it
 62000.200 ms  n5 learns that n4 does not hear it
 62000.200 ms  n1 hears n5, n4 hears n5
 62000.400 ms  n2 hears n1 n4, n3 hears n1 n4, n5 hears n1 n4
 80000.550 ms  n5 get k: NEW (all, 3 of 3) after 0.400 ms
