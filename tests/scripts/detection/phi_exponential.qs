# The φ detector with exponential intervals. It has learnt a mean of 100 ms.
# So φ is the silence in units of 230 ms: it passes 3 after 0.691 s and 8 after 1.842 s.
cluster nodes=2 n=2 seed=1 judge=1ms \
  detection=phi_accrual detection.distribution=exponential \
  detection.suspect_threshold=3 detection.threshold=8 \
  detection.first_interval_ms=100 detection.min_interval_ms=10
tick 10s
---
     0.400 ms  all nodes hear each other

crash n2
tick 2s
expect n1 sees n2 down
---
 10691.000 ms  n1 suspects n2, score 3.00
 11843.000 ms  n1 marks n2 down

restart n2
tick 100ms
expect n1 sees n2 up
---
 12000.400 ms  all nodes hear each other
