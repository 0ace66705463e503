# Two nodes that had left still ran, with clocks as fast as n1's. Their votes hid that it is wrong.
cluster nodes=5 n=3
tick 5s
leave n4 n5 via=n1
tick 10s
clock n1 offset=+60min
clock n4 offset=+60min
clock n5 offset=+60min
tick 15s
put n1 k old level=one
put n2 k new
clock n1 offset=+0ms
tick 5s
get n2 k level=all
expect n2 holds k new
---
     0.400 ms  all nodes hear each other
  5001.100 ms  n1 lives in epoch 2
  5001.300 ms  n2 lives in epoch 2
  5001.300 ms  n3 lives in epoch 2
  5001.300 ms  n4 lives in epoch 2
  5001.300 ms  n5 lives in epoch 2
  7501.600 ms  n1 has read its data from the other owners
  7501.600 ms  n2 has read its data from the other owners
  7501.600 ms  n3 has read its data from the other owners
  7701.100 ms  n1 lives in epoch 3
  7701.300 ms  n2 lives in epoch 3
  7701.300 ms  n3 lives in epoch 3
  7800.400 ms  n4 lives in epoch 3
  7800.400 ms  n5 lives in epoch 3
  9800.000 ms  n4 suspects n1, score 2.10
  9800.000 ms  n4 suspects n2, score 2.10
  9800.000 ms  n4 suspects n3, score 2.10
  9800.000 ms  n5 suspects n1, score 2.10
  9800.000 ms  n5 suspects n2, score 2.10
  9800.000 ms  n5 suspects n3, score 2.10
 10800.000 ms  n4 marks n1 down
 10800.000 ms  n4 marks n2 down
 10800.000 ms  n4 marks n3 down
 10800.000 ms  n5 marks n1 down
 10800.000 ms  n5 marks n2 down
 10800.000 ms  n5 marks n3 down
 15000.400 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 15000.400 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 15100.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 15100.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 15100.200 ms  n2 ignores n5, whose clock is 3599999 ms ahead
 15100.200 ms  n3 ignores n5, whose clock is 3599999 ms ahead
 17100.000 ms  n1 suspects n2, score 2.10
 17100.000 ms  n1 suspects n3, score 2.10
 17100.000 ms  n2 suspects n1, score 2.10
 17100.000 ms  n3 suspects n1, score 2.10
 18100.000 ms  n1 marks n2 down
 18100.000 ms  n1 marks n3 down
 18100.000 ms  n2 marks n1 down
 18100.000 ms  n3 marks n1 down
 30000.000 ms  n1 put k old: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 30000.200 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 30000.200 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 30000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 30000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 30000.200 ms  n2 ignores n5, whose clock is 3599999 ms ahead
 30000.200 ms  n3 ignores n5, whose clock is 3599999 ms ahead
 30000.550 ms  n2 put k new: done (quorum, 2 of 3) after 0.550 ms
 30100.200 ms  n1 ignores n4, whose clock is 3599999 ms ahead
 30100.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 30100.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 30100.200 ms  n1 ignores n5, whose clock is 3599999 ms ahead
 30100.200 ms  n2 ignores n5, whose clock is 3599999 ms ahead
 30100.200 ms  n3 ignores n5, whose clock is 3599999 ms ahead
 30200.200 ms  n2 learns that n1 does not hear it
 30200.200 ms  n3 learns that n1 does not hear it
 30200.200 ms  n1 hears n2 n3
 30200.400 ms  n2 hears n1, n3 hears n1
 35000.950 ms  n2 get k: new (all, 3 of 3) after 0.400 ms
