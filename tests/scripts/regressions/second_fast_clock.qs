# n1 knew that its clock is fast. When n2 went fast too, it forgot what the other three had shown.
cluster nodes=5 n=3 seed=7 heartbeat=1s gossip=1s
tick 5s
clock n1 offset=+60min
tick 30s
clock n1 offset=+3600020ms
tick 1300ms
clock n2 offset=+60min
tick 1750ms
put n1 k6 old level=one timeout=50ms
tick 20s
put n4 k6 new
clock n1 offset=+0ms
clock n2 offset=+0ms
tick 20s
get n4 k6 level=all
expect n4 holds k6 new
---
     0.400 ms  all nodes hear each other
  5000.400 ms  n2 ignores n1, whose clock is 3599999 ms ahead
  5000.400 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  5000.400 ms  n4 ignores n1, whose clock is 3599999 ms ahead
  5000.400 ms  n5 ignores n1, whose clock is 3599999 ms ahead
  7100.000 ms  n1 suspects n2, score 2.10
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n1 suspects n4, score 2.10
  7100.000 ms  n1 suspects n5, score 2.10
  7100.000 ms  n2 suspects n1, score 2.10
  7100.000 ms  n3 suspects n1, score 2.10
  7100.000 ms  n4 suspects n1, score 2.10
  7100.000 ms  n5 suspects n1, score 2.10
  8100.000 ms  n1 marks n2 down
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n1 marks n4 down
  8100.000 ms  n1 marks n5 down
  8100.000 ms  n2 marks n1 down
  8100.000 ms  n3 marks n1 down
  8100.000 ms  n4 marks n1 down
  8100.000 ms  n5 marks n1 down
 35000.200 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n4 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
 36400.200 ms  n3 ignores n2, whose clock is 3599999 ms ahead
 36400.200 ms  n4 ignores n2, whose clock is 3599999 ms ahead
 36400.200 ms  n5 ignores n2, whose clock is 3599999 ms ahead
 37000.200 ms  n3 ignores n1, whose clock is 3600019 ms ahead
 37000.200 ms  n4 ignores n1, whose clock is 3600019 ms ahead
 37000.200 ms  n5 ignores n1, whose clock is 3600019 ms ahead
 38000.200 ms  n2 learns that n1 does not hear it
 38000.200 ms  n1 hears n2
 38000.400 ms  n2 hears n1
 38050.000 ms  n1 put k6 old: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 38100.000 ms  n2 suspects n3, score 2.10
 38100.000 ms  n2 suspects n4, score 2.10
 38100.000 ms  n2 suspects n5, score 2.10
 38100.000 ms  n3 suspects n2, score 2.10
 38100.000 ms  n4 suspects n2, score 2.10
 38100.000 ms  n5 suspects n2, score 2.10
 38100.200 ms  n3 ignores n1, whose clock is 3600019 ms ahead
 38100.200 ms  n4 ignores n1, whose clock is 3600019 ms ahead
 38100.200 ms  n5 ignores n2, whose clock is 3599999 ms ahead
 38100.200 ms  n4 ignores n2, whose clock is 3599999 ms ahead
 38200.200 ms  n5 ignores n1, whose clock is 3600019 ms ahead
 39000.200 ms  n3 ignores n2, whose clock is 3599999 ms ahead
 39100.000 ms  n2 marks n3 down
 39100.000 ms  n2 marks n4 down
 39100.000 ms  n2 marks n5 down
 39100.000 ms  n3 marks n2 down
 39100.000 ms  n4 marks n2 down
 39100.000 ms  n5 marks n2 down
 58050.550 ms  n4 put k6 new: done (quorum, 2 of 3) after 0.550 ms
 60000.200 ms  n3 learns that n1 does not hear it
 60000.200 ms  n4 learns that n1 does not hear it
 60000.200 ms  n5 learns that n1 does not hear it
 60000.200 ms  n3 learns that n2 does not hear it
 60000.200 ms  n4 learns that n2 does not hear it
 60000.200 ms  n5 learns that n2 does not hear it
 60000.200 ms  n1 hears n3 n4 n5, n2 hears n3 n4 n5
 60000.400 ms  n3 hears n1 n2, n4 hears n1 n2, n5 hears n1 n2
 78050.950 ms  n4 get k6: new (all, 3 of 3) after 0.400 ms
