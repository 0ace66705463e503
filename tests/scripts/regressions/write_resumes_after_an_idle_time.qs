# A write that met another epoch was to be tried again after a pause. After a long time without
# requests it was looked at too early, and then slept until its timeout.
cluster nodes=4 n=3 delay="constant(27ms)"
tick 10s
leave n4 via=n1
tick 120ms
put n3 k v
---
    54.000 ms  all nodes hear each other
 10108.300 ms  n1 lives in epoch 2
 10135.300 ms  n2 lives in epoch 2
 10135.300 ms  n3 lives in epoch 2
 10135.300 ms  n4 lives in epoch 2
 10234.150 ms  n3 put k v: done (quorum, 2 of 3) after 114.150 ms
