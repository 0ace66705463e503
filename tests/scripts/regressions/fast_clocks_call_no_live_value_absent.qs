# Two owners are ahead, so together they are a quorum.
cluster nodes=5 n=3
tick 5s
put n5 k v ttl=30min level=all
clock n4 offset=+60min
clock n1 offset=+60min
tick 10s
put n4 k w
get n4 k level=quorum
clock n4 offset=+0ms
clock n1 offset=+0ms
tick 10s
get n4 k level=all
---
     0.400 ms  all nodes hear each other
  5000.550 ms  n5 put k v: done (all, 3 of 3) after 0.550 ms
  5000.750 ms  n2 ignores n4, whose clock is 3599999 ms ahead
  5000.750 ms  n3 ignores n4, whose clock is 3599999 ms ahead
  5000.750 ms  n5 ignores n4, whose clock is 3599999 ms ahead
  5000.950 ms  n2 ignores n1, whose clock is 3599999 ms ahead
  5000.950 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  5000.950 ms  n5 ignores n1, whose clock is 3599999 ms ahead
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
 15000.550 ms  n4 put k w: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 15000.950 ms  n4 get k: not done after 0.400 ms: overloaded: a value may only seem expired: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 15200.200 ms  n2 learns that n1 does not hear it
 15200.200 ms  n3 learns that n1 does not hear it
 15200.200 ms  n5 learns that n1 does not hear it
 15200.200 ms  n1 hears n2 n3, n4 hears n2 n3
 15200.200 ms  n2 learns that n4 does not hear it
 15200.200 ms  n3 learns that n4 does not hear it
 15200.200 ms  n5 learns that n4 does not hear it
 15200.200 ms  n1 hears n5, n4 hears n5
 15200.400 ms  n2 hears n1 n4, n3 hears n1 n4, n5 hears n1 n4
 25001.350 ms  n4 get k: v (all, 3 of 3) after 0.400 ms
