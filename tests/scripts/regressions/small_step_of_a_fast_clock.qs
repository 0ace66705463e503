# A small step back of a fast clock made a node forget, during a partition, that it is fast.
cluster nodes=3 n=3
tick 1s
clock n1 offset=+600s
tick 2s
put n1 k first level=one
partition n1 | n2 n3
tick 15s
put n1 k second level=one
clock n1 offset=+599980ms
tick 1s
put n1 k old level=one
tick 5s
put n2 k new
clock n1 offset=+0ms
heal
tick 3min
get n2 k level=all
expect n2 holds k new
---
     0.400 ms  all nodes hear each other
  1000.400 ms  n2 ignores n1, whose clock is 599999 ms ahead
  1000.400 ms  n3 ignores n1, whose clock is 599999 ms ahead
  3000.000 ms  n1 put k first: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
  3000.200 ms  n2 ignores n1, whose clock is 599999 ms ahead
  3000.200 ms  n3 ignores n1, whose clock is 599999 ms ahead
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n3 marks n1 down
 18000.000 ms  n1 put k second: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 19000.000 ms  n1 put k old: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 24000.550 ms  n2 put k new: done (quorum, 2 of 3) after 0.550 ms
 24100.400 ms  n1 hears n2 n3, n2 hears n1, n3 hears n1
204000.950 ms  n2 get k: new (all, 3 of 3) after 0.400 ms
