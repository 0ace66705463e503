# Three of five nodes are ahead, and two of them die. The third refuses every write.
cluster nodes=5 n=3 heartbeat=1s gossip=1s seed=3
tick 5s
clock n5 offset=+60min
clock n4 offset=+60min
clock n1 offset=+60min
tick 30s
crash n1
crash n5
tick 30s
put n4 k v0 level=one
tick 500ms
put n4 k v1 level=one
tick 500ms
put n4 k v2 level=one
tick 500ms
put n4 k v3 level=one
tick 500ms
put n4 k v4 level=one
tick 500ms
put n4 k v5 level=one
tick 500ms
put n4 k v6 level=one
tick 500ms
put n4 k v7 level=one
tick 500ms
---
     0.400 ms  all nodes hear each other
  5000.400 ms  n2 ignores n4, whose clock is 3599999 ms ahead
  5000.400 ms  n3 ignores n4, whose clock is 3599999 ms ahead
  5000.400 ms  n2 ignores n5, whose clock is 3599999 ms ahead
  5000.400 ms  n3 ignores n5, whose clock is 3599999 ms ahead
  5000.400 ms  n2 ignores n1, whose clock is 3599999 ms ahead
  5000.400 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  7100.000 ms  n1 suspects n2, score 2.10
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n2 suspects n1, score 2.10
  7100.000 ms  n2 suspects n4, score 2.10
  7100.000 ms  n2 suspects n5, score 2.10
  7100.000 ms  n3 suspects n1, score 2.10
  7100.000 ms  n3 suspects n4, score 2.10
  7100.000 ms  n3 suspects n5, score 2.10
  7100.000 ms  n4 suspects n2, score 2.10
  7100.000 ms  n4 suspects n3, score 2.10
  7100.000 ms  n5 suspects n2, score 2.10
  7100.000 ms  n5 suspects n3, score 2.10
  8100.000 ms  n1 marks n2 down
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n2 marks n1 down
  8100.000 ms  n2 marks n4 down
  8100.000 ms  n2 marks n5 down
  8100.000 ms  n3 marks n1 down
  8100.000 ms  n3 marks n4 down
  8100.000 ms  n3 marks n5 down
  8100.000 ms  n4 marks n2 down
  8100.000 ms  n4 marks n3 down
  8100.000 ms  n5 marks n2 down
  8100.000 ms  n5 marks n3 down
 35000.200 ms  n2 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n3 ignores n1, whose clock is 3599999 ms ahead
 35000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 35000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 35000.200 ms  n2 ignores n5, whose clock is 3599999 ms ahead
 35000.200 ms  n3 ignores n5, whose clock is 3599999 ms ahead
 37100.000 ms  n4 suspects n1, score 2.10
 37100.000 ms  n4 suspects n5, score 2.10
 38100.000 ms  n4 marks n1 down
 38100.000 ms  n4 marks n5 down
 65000.000 ms  n4 put k v0: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 65000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 65000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 65500.000 ms  n4 put k v1: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 66000.000 ms  n4 put k v2: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 66000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 66000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 66500.000 ms  n4 put k v3: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 67000.000 ms  n4 put k v4: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 67000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 67000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 67500.000 ms  n4 put k v5: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 68000.000 ms  n4 put k v6: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
 68000.200 ms  n2 ignores n4, whose clock is 3599999 ms ahead
 68000.200 ms  n3 ignores n4, whose clock is 3599999 ms ahead
 68500.000 ms  n4 put k v7: not done after 0.000 ms: overloaded: the wall clock of this node is more than `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on both sides, and whether this machine was suspended; retry later
