# A freeze shorter than a round trip made later writes of n3 seem concurrent with completed ones.
cluster nodes=3 n=3
link n3 -> n1 delay="constant(40ms)"
link n3 -> n2 delay="constant(40ms)"
link n1 -> n3 delay="constant(40ms)"
link n2 -> n3 delay="constant(40ms)"
clock n3 offset=-30ms
tick 100s
suspend n3
tick 80ms
resume n3
tick 30s
put n1 k first
tick 2ms
put n3 k second
tick 5s
get n1 k level=all
---
     0.400 ms  n1 hears n2, n2 hears n1
    40.200 ms  n1 hears n3, n2 hears n3, n3 hears n1 n2
130080.550 ms  n1 put k first: done (quorum, 2 of 3) after 0.550 ms
130242.700 ms  n3 put k second: done (quorum, 2 of 3) after 160.150 ms
135322.700 ms  n1 get k: second (all, 3 of 3) after 80.000 ms
