# A write of level `one` is as safe as one disk. Reads of that disk fail for longer than a write may
# take, so the copy counts as damaged and is replaced. That breaks no invariant.
cluster n=2 write_timeout=300ms delay=exponential(10ms)
put n3 k1 v33 level=one
delete n2 k1 &
disk n3 flaky=100
tick 2s
disk n3 flaky=0
get n1 k1 level=all
---
     0.150 ms  n3 put k1 v33: done (one, 1 of 2) after 0.150 ms
    16.094 ms  n1 hears n3
    24.666 ms  n2 hears n3
    34.556 ms  n1 hears n2
    39.283 ms  n3 hears n1
    40.377 ms  n3 hears n2
    47.167 ms  n2 delete k1: unknown after 47.017 ms: too many replicas refused: 0 of 2 answered; n3: this replica cannot read its copy: input/output error
    50.959 ms  n2 hears n1
  2016.373 ms  n1 get k1: nothing (all, 2 of 2) after 16.223 ms
