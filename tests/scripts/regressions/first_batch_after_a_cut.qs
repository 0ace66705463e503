# The owner's clock is ahead, so the first write has the later timestamp. The second one reaches the
# owner with the first batch of n1 that is not lost, and must still win.
cluster nodes=5 n=1
clock n3 offset=+660ms
partition n3 | n1 n2 n4 n5
tick 4ms
heal
tick 30ms
put n3 k1 v88
put n1 k1 v92
crash n3
restart n3
get n1 k1 level=all
---
     0.400 ms  n1 hears n2 n4 n5, n2 hears n1 n4 n5, n4 hears n1 n2 n5, n5 hears n1 n2 n4
    34.150 ms  n3 put k1 v88: done (quorum, 1 of 1) after 0.150 ms
    35.100 ms  n1 put k1 v92: done (quorum, 1 of 1) after 0.950 ms
    35.500 ms  n3 hears n1 n2 n4 n5
    35.700 ms  n1 hears n3, n2 hears n3, n4 hears n3, n5 hears n3
    35.700 ms  n1 get k1: v92 (all, 1 of 1) after 0.600 ms
