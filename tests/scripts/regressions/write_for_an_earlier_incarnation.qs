# A delete is delayed on its way to n3, which should issue its version. Meanwhile n3 restarts. It
# then executed the delete, and removed a value that had been acknowledged after the restart. Now n3
# refuses requests that were meant for an earlier incarnation.
cluster nodes=5 w=one conflict=vector_clock
tick 2ms
hold n4 -> n3
delete n4 k1 level=quorum timeout=300ms &
tick 600us
crash n3
tick 600ms
restart n3
put n3 k1 v172
release n4 -> n3
tick 50ms
get n1 k1 level=all
expect n3 holds k1 v172
---
     0.400 ms  all nodes hear each other
    56.350 ms  n4 delete k1: done (quorum, 2 of 3) after 54.350 ms
   603.000 ms  n3 hears n1 n2 n5
   603.200 ms  n1 hears n3, n2 hears n3, n5 hears n3
   655.550 ms  n3 put k1 v172: done (one, 1 of 3) after 52.950 ms
   655.550 ms  n3 learns that n4 does not hear it
   655.550 ms  n3 hears n4
   655.750 ms  n4 hears n3
   706.500 ms  n1 get k1: v172 (all, 3 of 3) after 0.950 ms
