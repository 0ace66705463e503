# Half of the clocks are fast. Each of these nodes counted itself, saw a tie, and took writes.
cluster nodes=4 n=3
tick 200ms
clock n1 offset=+600s
clock n2 offset=+600s
tick 200ms
owners a
put n2 a old
tick 10s
put n3 a new1
get n4 a as=t
put n3 a new2 context=t
get n4 a
tick 60s
clock n1 offset=+0s
clock n2 offset=+0s
tick 5s
get n3 a level=all
---
     0.400 ms  all nodes hear each other
   200.400 ms  n3 ignores n2, whose clock is 599999 ms ahead
   200.400 ms  n4 ignores n2, whose clock is 599999 ms ahead
   200.400 ms  n3 ignores n1, whose clock is 599999 ms ahead
   200.400 ms  n4 ignores n1, whose clock is 599999 ms ahead
a belongs to n4, n2, n3
   400.000 ms  n2 put a old: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
   400.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
   400.200 ms  n4 ignores n1, whose clock is 599999 ms ahead
   400.200 ms  n3 ignores n2, whose clock is 599999 ms ahead
   400.200 ms  n4 ignores n2, whose clock is 599999 ms ahead
  2300.000 ms  n1 suspects n3, score 2.10
  2300.000 ms  n1 suspects n4, score 2.10
  2300.000 ms  n2 suspects n3, score 2.10
  2300.000 ms  n2 suspects n4, score 2.10
  2300.000 ms  n3 suspects n1, score 2.10
  2300.000 ms  n3 suspects n2, score 2.10
  2300.000 ms  n4 suspects n1, score 2.10
  2300.000 ms  n4 suspects n2, score 2.10
  3300.000 ms  n1 marks n3 down
  3300.000 ms  n1 marks n4 down
  3300.000 ms  n2 marks n3 down
  3300.000 ms  n2 marks n4 down
  3300.000 ms  n3 marks n1 down
  3300.000 ms  n3 marks n2 down
  3300.000 ms  n4 marks n1 down
  3300.000 ms  n4 marks n2 down
 10400.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
 10400.200 ms  n4 ignores n1, whose clock is 599999 ms ahead
 10400.200 ms  n3 ignores n2, whose clock is 599999 ms ahead
 10400.200 ms  n4 ignores n2, whose clock is 599999 ms ahead
 10400.550 ms  n3 put a new1: done (quorum, 2 of 3) after 0.550 ms
 10400.950 ms  n4 get a: new1 (quorum, 2 of 3) after 0.400 ms
 10401.500 ms  n3 put a new2: done (quorum, 2 of 3) after 0.550 ms
 10401.900 ms  n4 get a: new2 (quorum, 2 of 3) after 0.400 ms
 10500.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
 10500.200 ms  n4 ignores n1, whose clock is 599999 ms ahead
 10500.200 ms  n3 ignores n2, whose clock is 599999 ms ahead
 10500.200 ms  n4 ignores n2, whose clock is 599999 ms ahead
 70600.200 ms  n3 learns that n1 does not hear it
 70600.200 ms  n4 learns that n1 does not hear it
 70600.200 ms  n3 learns that n2 does not hear it
 70600.200 ms  n4 learns that n2 does not hear it
 70600.200 ms  n1 hears n3 n4, n2 hears n3 n4
 70600.400 ms  n3 hears n1 n2, n4 hears n1 n2
 75402.300 ms  n3 get a: new2 (all, 3 of 3) after 0.400 ms
