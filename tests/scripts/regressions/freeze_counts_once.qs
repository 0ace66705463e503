# Each batch that had waited for a frozen machine showed the whole freeze again, until the write timed out.
cluster nodes=5 n=3 conflict=vector_clock delay="constant(20ms)"
tick 5s
put n1 x v &
tick 1ms
suspend n1
tick 600ms
resume n1
settle
---
    40.000 ms  all nodes hear each other
  5641.150 ms  n1 put x v: done (quorum, 2 of 3) after 641.150 ms
  5651.000 ms  settled
