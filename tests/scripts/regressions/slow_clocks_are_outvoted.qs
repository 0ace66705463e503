# n1 heard only two slow clocks for a moment, and then refused writes for as long as one of them lived.
cluster nodes=5 n=5
tick 1s
clock n4 offset=-60min
clock n5 offset=-60min
partition n1 n4 n5 | n2 n3
tick 15s
put n1 k refused level=one
heal
tick 10s
put n1 k taken
expect n1 holds k taken
---
     0.400 ms  all nodes hear each other
  1000.200 ms  n4 ignores n1, whose clock is 3599999 ms ahead
  1000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
  1000.200 ms  n4 ignores n2, whose clock is 3599999 ms ahead
  1000.200 ms  n5 ignores n2, whose clock is 3599999 ms ahead
  1000.200 ms  n4 ignores n3, whose clock is 3599999 ms ahead
  1000.200 ms  n5 ignores n3, whose clock is 3599999 ms ahead
  1000.200 ms  n5 ignores n4, whose clock is 3599999 ms ahead
  1000.200 ms  n4 ignores n5, whose clock is 3599999 ms ahead
  3000.000 ms  n4 suspects n1, score 2.10
  3000.000 ms  n4 suspects n2, score 2.10
  3000.000 ms  n4 suspects n3, score 2.10
  3000.000 ms  n5 suspects n1, score 2.10
  3000.000 ms  n5 suspects n2, score 2.10
  3000.000 ms  n5 suspects n3, score 2.10
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n3 suspects n5, score 2.10
  4000.000 ms  n4 marks n1 down
  4000.000 ms  n4 marks n2 down
  4000.000 ms  n4 marks n3 down
  4000.000 ms  n5 marks n1 down
  4000.000 ms  n5 marks n2 down
  4000.000 ms  n5 marks n3 down
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n3 marks n5 down
 16000.000 ms  n1 put k refused: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 16000.200 ms  n4 ignores n1, whose clock is 3599999 ms ahead
 16000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
 16100.200 ms  n4 ignores n2, whose clock is 3599999 ms ahead
 16100.200 ms  n5 ignores n2, whose clock is 3599999 ms ahead
 16100.200 ms  n4 ignores n3, whose clock is 3599999 ms ahead
 16100.200 ms  n5 ignores n3, whose clock is 3599999 ms ahead
 16100.400 ms  n1 hears n2 n3, n2 hears n1, n3 hears n1
 19200.000 ms  n2 marks n4 down
 19200.000 ms  n2 marks n5 down
 19200.000 ms  n3 marks n4 down
 19200.000 ms  n3 marks n5 down
 26000.200 ms  n4 ignores n1, whose clock is 3599999 ms ahead
 26000.200 ms  n5 ignores n1, whose clock is 3599999 ms ahead
 26000.200 ms  n4 ignores n2, whose clock is 3599999 ms ahead
 26000.200 ms  n5 ignores n2, whose clock is 3599999 ms ahead
 26000.200 ms  n4 ignores n3, whose clock is 3599999 ms ahead
 26000.200 ms  n5 ignores n3, whose clock is 3599999 ms ahead
 26000.550 ms  n1 put k taken: done (quorum, 3 of 5) after 0.550 ms
