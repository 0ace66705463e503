# n1 stored a write with a time in the future, though nobody listened to it. Once its clock was right,
# that write replaced two later ones.
cluster nodes=3 n=3
tick 200ms
clock n1 offset=+600s
tick 200ms
put n1 k old
tick 10s
put n2 k new1
get n3 k as=t
put n2 k new2 context=t
get n3 k
tick 60s
clock n1 offset=+0s
tick 5s
get n2 k level=all
expect n1 holds k new2
---
     0.400 ms  all nodes hear each other
   200.400 ms  n2 ignores n1, whose clock is 599999 ms ahead
   200.400 ms  n3 ignores n1, whose clock is 599999 ms ahead
   400.000 ms  n1 put k old: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
   400.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
   400.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
  2300.000 ms  n1 suspects n2, score 2.10
  2300.000 ms  n1 suspects n3, score 2.10
  2300.000 ms  n2 suspects n1, score 2.10
  2300.000 ms  n3 suspects n1, score 2.10
  3300.000 ms  n1 marks n2 down
  3300.000 ms  n1 marks n3 down
  3300.000 ms  n2 marks n1 down
  3300.000 ms  n3 marks n1 down
 10400.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
 10400.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
 10400.550 ms  n2 put k new1: done (quorum, 2 of 3) after 0.550 ms
 10400.950 ms  n3 get k: new1 (quorum, 2 of 3) after 0.400 ms
 10401.500 ms  n2 put k new2: done (quorum, 2 of 3) after 0.550 ms
 10401.900 ms  n3 get k: new2 (quorum, 2 of 3) after 0.400 ms
 10500.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
 10500.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
 70600.200 ms  n2 learns that n1 does not hear it
 70600.200 ms  n3 learns that n1 does not hear it
 70600.200 ms  n1 hears n2 n3
 70600.400 ms  n2 hears n1, n3 hears n1
 75402.300 ms  n2 get k: new2 (all, 3 of 3) after 0.400 ms
