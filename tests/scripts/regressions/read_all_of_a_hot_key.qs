# A read from all copies meets newer writes again and again. When it gives up to be the last word, it
# must still wait until each copy has what it shows.
cluster nodes=5 n=5 w=one commit=exponential(5ms) read=constant(1ms) delay=exponential(1ms)
put n4 k1 v26 as=c2k1 context="c2k1?" timeout=50ms &
tick 600us
put n5 k4 v28 as=c4k4 context="c4k4?" &
put n1 k1 v58 as=c2k1 context="c2k1?" &
tick 1ms
network delay=constant(200us)
tick 200us
tick 1ms
tick 300us
crash n4
restart n4
put n4 k1 v107 as=c4k1 context="c4k1?" ttl=37ms &
tick 200us
tick 100us
get n4 k1 level=all &
tick 100us
tick 200us
tick 1600us
put n1 k1 v122 ttl=33ms &
tick 400us
tick 200us
tick 200us
tick 500us
tick 500us
put n3 k1 v141 ttl=1400ms &
tick 2ms
put n5 k1 v148
tick 2ms
put n4 k1 v151 as=c4k1 context="c4k1?" &
tick 2ms
put n1 k1 v154
tick 2ms
get n1 k1 level=one as=c2k1
---
     0.287 ms  n4 hears n5
     0.838 ms  n3 hears n1
     1.046 ms  n5 hears n4
     1.640 ms  n2 hears n5
     1.676 ms  n1 hears n2
     1.704 ms  n3 hears n4
     1.801 ms  n1 hears n3
     1.809 ms  n2 hears n4
     1.823 ms  n4 hears n3
     1.840 ms  n5 hears n2
     1.930 ms  n4 hears n2
     2.308 ms  n3 hears n2
     2.330 ms  n2 hears n1
     2.508 ms  n2 hears n3
     2.513 ms  n5 hears n3
     2.604 ms  n3 hears n5
     2.657 ms  n1 hears n5
     2.674 ms  n5 hears n1
     3.100 ms  n4 put k1 v26: unknown after 3.100 ms: the connection to the coordinator is down
     3.456 ms  n4 learns that n1 does not hear it
     3.500 ms  n4 hears n2 n3 n5
     3.656 ms  n1 hears n4
     3.700 ms  n2 hears n4, n3 hears n4, n5 hears n4
     4.206 ms  n1 put k1 v58: done (one, 1 of 5) after 3.606 ms
     5.130 ms  n5 put k4 v28: done (one, 1 of 5) after 4.530 ms
     5.160 ms  n4 hears n1
     6.144 ms  n4 put k1 v107: done (one, 1 of 5) after 3.044 ms
     6.712 ms  n1 put k1 v122: done (one, 1 of 5) after 1.412 ms
     9.930 ms  n3 put k1 v141: done (one, 1 of 5) after 2.830 ms
    12.611 ms  n5 put k1 v148: done (one, 1 of 5) after 3.511 ms
    17.347 ms  n4 put k1 v151: done (one, 1 of 5) after 2.736 ms
    21.424 ms  n1 put k1 v154: done (one, 1 of 5) after 4.813 ms
    24.424 ms  n1 get k1: v141 (one, 1 of 5) after 1.000 ms
