# n2 is about to end a move when n1 loses its disk. It forgets that at its restart, and n1 asks it again.
cluster nodes=5 seed=120617 clock_check=off stagger=on r=quorum w=quorum conflict=lww fanout=all linearizable=k write_timeout=1s read_timeout=1s hedge=10ms commit=constant(3ms) read=exponential(3ms) delay=lnkd_ssd loss=0.2 duplicate=0.3 reorder=0.01 repair=merkle repair.depth=1 repair.interval_ms=500 members=1 n=1 found=never
tick 300ms
join n2
tick 10ms
tick 3500ms
join n3
put n1 k1 v2 &
tick 2100us
tick 1ms
tick 3500ms
resize 3
tick 3500ms
tick 27ms
crash n1
restart n1 empty
tick 140ms
network delay=constant(200us)
disk n2 free
disk n3 free
crash n2
crash n3
restart n2
restart n3
tick 6s
expect replicas agree k1
status n1
---
   312.994 ms  n1 lives in epoch 2
   313.519 ms  n2 hears n1
   313.770 ms  n1 hears n2
  1601.674 ms  n2 has read its data from the other owners
  1722.988 ms  n1 lives in epoch 3
  1723.237 ms  n2 lives in epoch 3
  3824.242 ms  n1 put k1 v2: done (quorum, 1 of 1) after 14.242 ms
  3860.252 ms  n1 lives in epoch 4
  3860.526 ms  n2 lives in epoch 4
  3860.784 ms  n3 hears n1
  3861.027 ms  n1 hears n3
  3999.488 ms  n2 hears n3
  3999.752 ms  n3 hears n2
  4874.869 ms  n3 has read its data from the other owners
  5036.961 ms  n1 lives in epoch 5
  5037.230 ms  n3 lives in epoch 5
  5037.255 ms  n2 lives in epoch 5
  7323.744 ms  n1 lives in epoch 6
  7323.982 ms  n3 lives in epoch 6
  7324.052 ms  n2 lives in epoch 6
  8793.190 ms  n1 has read its data from the other owners
  9408.479 ms  n3 has read its data from the other owners
 10816.989 ms  n2 has read its data from the other owners
 10940.602 ms  n1 hears n2
 10940.934 ms  n2 hears n1
 10980.500 ms  n2 hears n1 n3, n3 hears n1 n2
 10980.700 ms  n1 hears n2 n3
 10995.746 ms  n2 has read its data from the other owners
 11002.640 ms  n3 has read its data from the other owners
 11985.563 ms  n1 has read its data from the other owners
 12039.545 ms  n1 lives in epoch 7
 12039.745 ms  n2 lives in epoch 7
 12039.745 ms  n3 lives in epoch 7
n1 runs, ready, epoch 7; sees n2 up, n3 up
n1 counts comparisons of records 9, late answers 1, unchanged 1
