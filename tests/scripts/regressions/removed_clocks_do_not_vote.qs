# Five slow clocks of nine died and were removed. n2 went on refusing writes because of them.
cluster nodes=9 n=3
tick 5s
clock n5 offset=-60min
clock n6 offset=-60min
clock n7 offset=-60min
clock n8 offset=-60min
clock n9 offset=-60min
tick 12s
crash n5
crash n6
crash n7
crash n8
crash n9
tick 12s
crash n1
restart n1
tick 15s
put n2 k refused level=one
force_leave n5 n6 n7 n8 n9 via=n1
tick 1min
put n2 k taken level=all
expect n2 holds k taken
---
     0.400 ms  all nodes hear each other
  5000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n1, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n1, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n1, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n1, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n2, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n2, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n2, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n2, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n2, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n3, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n3, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n3, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n3, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n3, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n4, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n4, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n4, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n4, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n4, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n5, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n5, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n5, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n5, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n6, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n6, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n6, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n6, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n7, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n7, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n7, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n7, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n8, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n8, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n8, whose clock is 3599999 ms ahead
  5000.200 ms  n9 ignores n8, whose clock is 3599999 ms ahead
  5000.200 ms  n5 ignores n9, whose clock is 3599999 ms ahead
  5000.200 ms  n6 ignores n9, whose clock is 3599999 ms ahead
  5000.200 ms  n7 ignores n9, whose clock is 3599999 ms ahead
  5000.200 ms  n8 ignores n9, whose clock is 3599999 ms ahead
  7000.000 ms  n5 suspects n1, score 2.10
  7000.000 ms  n5 suspects n2, score 2.10
  7000.000 ms  n5 suspects n3, score 2.10
  7000.000 ms  n5 suspects n4, score 2.10
  7000.000 ms  n6 suspects n1, score 2.10
  7000.000 ms  n6 suspects n2, score 2.10
  7000.000 ms  n6 suspects n3, score 2.10
  7000.000 ms  n6 suspects n4, score 2.10
  7000.000 ms  n7 suspects n1, score 2.10
  7000.000 ms  n7 suspects n2, score 2.10
  7000.000 ms  n7 suspects n3, score 2.10
  7000.000 ms  n7 suspects n4, score 2.10
  7000.000 ms  n8 suspects n1, score 2.10
  7000.000 ms  n8 suspects n2, score 2.10
  7000.000 ms  n8 suspects n3, score 2.10
  7000.000 ms  n8 suspects n4, score 2.10
  7000.000 ms  n9 suspects n1, score 2.10
  7000.000 ms  n9 suspects n2, score 2.10
  7000.000 ms  n9 suspects n3, score 2.10
  7000.000 ms  n9 suspects n4, score 2.10
  7100.000 ms  n1 suspects n5, score 2.10
  7100.000 ms  n1 suspects n6, score 2.10
  7100.000 ms  n1 suspects n7, score 2.10
  7100.000 ms  n1 suspects n8, score 2.10
  7100.000 ms  n1 suspects n9, score 2.10
  7100.000 ms  n2 suspects n5, score 2.10
  7100.000 ms  n2 suspects n6, score 2.10
  7100.000 ms  n2 suspects n7, score 2.10
  7100.000 ms  n2 suspects n8, score 2.10
  7100.000 ms  n2 suspects n9, score 2.10
  7100.000 ms  n3 suspects n5, score 2.10
  7100.000 ms  n3 suspects n6, score 2.10
  7100.000 ms  n3 suspects n7, score 2.10
  7100.000 ms  n3 suspects n8, score 2.10
  7100.000 ms  n3 suspects n9, score 2.10
  7100.000 ms  n4 suspects n5, score 2.10
  7100.000 ms  n4 suspects n6, score 2.10
  7100.000 ms  n4 suspects n7, score 2.10
  7100.000 ms  n4 suspects n8, score 2.10
  7100.000 ms  n4 suspects n9, score 2.10
  8000.000 ms  n5 marks n1 down
  8000.000 ms  n5 marks n2 down
  8000.000 ms  n5 marks n3 down
  8000.000 ms  n5 marks n4 down
  8000.000 ms  n6 marks n1 down
  8000.000 ms  n6 marks n2 down
  8000.000 ms  n6 marks n3 down
  8000.000 ms  n6 marks n4 down
  8000.000 ms  n7 marks n1 down
  8000.000 ms  n7 marks n2 down
  8000.000 ms  n7 marks n3 down
  8000.000 ms  n7 marks n4 down
  8000.000 ms  n8 marks n1 down
  8000.000 ms  n8 marks n2 down
  8000.000 ms  n8 marks n3 down
  8000.000 ms  n8 marks n4 down
  8000.000 ms  n9 marks n1 down
  8000.000 ms  n9 marks n2 down
  8000.000 ms  n9 marks n3 down
  8000.000 ms  n9 marks n4 down
  8100.000 ms  n1 marks n5 down
  8100.000 ms  n1 marks n6 down
  8100.000 ms  n1 marks n7 down
  8100.000 ms  n1 marks n8 down
  8100.000 ms  n1 marks n9 down
  8100.000 ms  n2 marks n5 down
  8100.000 ms  n2 marks n6 down
  8100.000 ms  n2 marks n7 down
  8100.000 ms  n2 marks n8 down
  8100.000 ms  n2 marks n9 down
  8100.000 ms  n3 marks n5 down
  8100.000 ms  n3 marks n6 down
  8100.000 ms  n3 marks n7 down
  8100.000 ms  n3 marks n8 down
  8100.000 ms  n3 marks n9 down
  8100.000 ms  n4 marks n5 down
  8100.000 ms  n4 marks n6 down
  8100.000 ms  n4 marks n7 down
  8100.000 ms  n4 marks n8 down
  8100.000 ms  n4 marks n9 down
 29000.400 ms  n1 hears n2 n3 n4, n2 hears n1, n3 hears n1, n4 hears n1
 30000.000 ms  n1 marks n5 down
 30000.000 ms  n1 marks n6 down
 30000.000 ms  n1 marks n7 down
 30000.000 ms  n1 marks n8 down
 30000.000 ms  n1 marks n9 down
 44000.000 ms  n2 put k refused: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 44001.100 ms  n1 lives in epoch 2
 44001.300 ms  n2 lives in epoch 2
 44001.300 ms  n3 lives in epoch 2
 44001.300 ms  n4 lives in epoch 2
 46501.200 ms  n2 has read its data from the other owners
 46501.200 ms  n3 has read its data from the other owners
 46501.200 ms  n4 has read its data from the other owners
 46501.200 ms  n1 has read its data from the other owners
 46701.100 ms  n1 lives in epoch 3
 46701.300 ms  n2 lives in epoch 3
 46701.300 ms  n3 lives in epoch 3
 46701.300 ms  n4 lives in epoch 3
104000.550 ms  n2 put k taken: done (all, 3 of 3) after 0.550 ms
