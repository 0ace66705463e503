# Two owners issued a version of one put, and the answer of one arrived twice. It counted as two copies.
cluster nodes=5 conflict=vector_clock hedge=10ms delay=lnkd_disk duplicate=0.3
put n4 k2 v1
put n1 k3 v8 &
put n3 k4 v9
settle
get n1 k4 level=all
expect replicas agree k4
---
     0.385 ms  n3 hears n5
     0.477 ms  n2 hears n5
     0.484 ms  n1 hears n5
     0.486 ms  n5 hears n2
     0.487 ms  n4 hears n1
     0.491 ms  n4 hears n3
     0.505 ms  n1 hears n2
     0.518 ms  n2 hears n1
     0.525 ms  n5 hears n1
     0.530 ms  n5 hears n3
     0.534 ms  n2 hears n3
     0.536 ms  n4 hears n2
     0.537 ms  n3 hears n2
     0.538 ms  n4 hears n5
     0.566 ms  n1 hears n4
     0.620 ms  n3 hears n4
     0.918 ms  n3 hears n1
     1.161 ms  n1 hears n3
    13.209 ms  n2 hears n4
    13.545 ms  n5 hears n4
    13.679 ms  n4 put k2 v1: done (quorum, 2 of 3) after 13.679 ms
    22.615 ms  n3 put k4 v9: done (quorum, 2 of 3) after 8.936 ms
    29.370 ms  n1 put k3 v8: done (quorum, 2 of 3) after 15.691 ms
    42.615 ms  settled
    43.180 ms  n1 get k4: v9 (all, 3 of 3) after 0.565 ms
