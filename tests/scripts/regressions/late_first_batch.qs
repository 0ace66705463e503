# n2 gets its first batch from n3 two seconds late, and had no earlier one to compare it with. So it
# executed a write after its deadline. Now a batch is also compared with what its sender had heard
# before.
cluster nodes=5 seed=3 delay="uniform(100us, 5ms)" loss=0.2
hold n3 -> n2
tick 20ms
put n3 k2 v94
tick 2s
network delay=constant(200us)
release n3 -> n2
get n1 k2 level=all
---
     2.952 ms  n4 hears n1
     3.130 ms  n5 hears n3
     3.463 ms  n1 hears n4
     4.323 ms  n5 hears n1
     4.549 ms  n3 hears n1
     4.631 ms  n2 hears n1
     4.681 ms  n3 hears n4
     5.138 ms  n2 hears n5
     5.762 ms  n1 hears n5
     6.176 ms  n5 hears n2
     6.609 ms  n1 hears n2
     7.098 ms  n1 hears n3
     7.928 ms  n2 hears n4
     8.059 ms  n4 hears n3
    28.612 ms  n3 put k2 v94: done (quorum, 2 of 3) after 8.612 ms
   102.804 ms  n3 hears n5
   103.911 ms  n4 hears n2
   104.630 ms  n3 learns that n2 does not hear it
   107.141 ms  n4 hears n5
   202.023 ms  n5 hears n4
  1000.000 ms  n2 marks n3 down
  2028.612 ms  n2 hears n3
  2028.812 ms  n3 hears n2
  2029.562 ms  n1 get k2: v94 (all, 3 of 3) after 0.950 ms
