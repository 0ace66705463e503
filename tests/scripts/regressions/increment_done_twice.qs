# Nine increments at once, so that most need several attempts. Each counts once: 5-4-6-3+4-4+8+2+7 = 9.
cluster nodes=5 n=5 seed=2 linearizable=k delay=lnkd_ssd loss=0.01 reorder=0.01 ordered=false
tick 300ms
power_cut n1
add n4 k1 5 &
add n5 k1 -4 &
tick 400us
add n3 k1 -6 &
tick 500us
add n3 k1 -3 &
add n2 k1 4 &
tick 480us
restart n1
add n1 k1 -4 &
add n2 k1 8
add n2 k1 2
add n1 k1 7
tick 50ms
get n4 k1 as=c3k1
---
     0.418 ms  n1 hears n5
     0.485 ms  n2 hears n3
     0.494 ms  n1 hears n3, n2 hears n4
     0.515 ms  n4 hears n1
     0.522 ms  n3 hears n2, n4 hears n5
     0.523 ms  n3 hears n4
     0.530 ms  n3 hears n1
     0.548 ms  n2 hears n1
     0.552 ms  n1 hears n2
     0.554 ms  n3 hears n5
     0.565 ms  n1 hears n4
     0.577 ms  n5 hears n4
     0.600 ms  n5 hears n2
     0.623 ms  n5 hears n3
     0.642 ms  n5 hears n1
     0.770 ms  n4 hears n2
     1.747 ms  n4 hears n3
   100.258 ms  n2 hears n5
   301.866 ms  n1 hears n2
   301.867 ms  n1 hears n3 n4
   302.105 ms  n3 hears n1
   302.108 ms  n2 hears n1
   302.153 ms  n4 hears n1
   303.089 ms  n5 hears n1
   303.441 ms  n2 add k1 4: done (quorum, 3 of 5) after 2.541 ms
   303.441 ms  n2 add k1 8: done (quorum, 3 of 5) after 2.061 ms
   304.079 ms  n2 add k1 2: done (quorum, 3 of 5) after 0.638 ms
   306.345 ms  n3 add k1 -6: done (quorum, 3 of 5) after 5.945 ms
   306.345 ms  n3 add k1 -3: done (quorum, 3 of 5) after 5.445 ms
   311.326 ms  n4 add k1 5: done (quorum, 3 of 5) after 11.326 ms
   321.354 ms  n1 add k1 -4: done (quorum, 3 of 5) after 19.974 ms
   321.354 ms  n1 add k1 7: done (quorum, 3 of 5) after 17.275 ms
   356.290 ms  n5 add k1 -4: done (quorum, 3 of 5) after 56.290 ms
   371.906 ms  n4 get k1: 9 (quorum, 3 of 5) after 0.552 ms
