# With W = 1 and a wrong clock, lww lets an earlier delete win. That is also so once its tombstone is gone.
cluster w=one write_timeout=300ms read_timeout=1s max_clock_drift=500ms grace=100ms delay="uniform(100us, 5ms)"
clock n1 offset=+140ms
tick 500ms
clock n1 offset=+0ms
delete n2 k2
tick 200us
put n1 k2 v212
crash n1
restart n1
tick 6500ms
get n1 k2 level=all
---
     6.156 ms  n1 hears n2
     6.173 ms  n2 hears n3
     6.218 ms  n3 hears n1
     6.220 ms  n3 hears n2
     6.900 ms  n1 hears n3
     9.402 ms  n2 hears n1
   500.150 ms  n2 delete k2: done (one, 1 of 3) after 0.150 ms
   500.500 ms  n1 put k2 v212: done (one, 1 of 3) after 0.150 ms
   505.294 ms  n3 hears n1
   508.303 ms  n2 hears n1
   509.320 ms  n1 hears n3
   509.670 ms  n1 hears n2
  7009.996 ms  n1 get k2: nothing (all, 3 of 3) after 9.496 ms
