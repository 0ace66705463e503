# n2 is about to end a move when n1 loses its disk. It forgets that at its restart, and n1 asks it again.
cluster nodes=5 seed=120617 clock_check=off stagger=on r=quorum w=quorum conflict=lww fanout=all linearizable=k write_timeout=1s read_timeout=1s hedge=10ms commit=constant(3ms) read=exponential(3ms) delay=lnkd_ssd loss=0.2 duplicate=0.3 reorder=0.01 repair=merkle repair.depth=1 repair.interval_ms=500 members=1 n=1 found=never consent=500ms
tick 300ms
join n2
tick 10ms
tick 6s
join n3
put n1 k1 v2 &
tick 2100us
tick 1ms
tick 6s
resize 3
tick 1560ms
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
tick 9s
expect n1 holds k1 v2
status n1
---
   309.637 ms  n1 lives in epoch 2
   310.162 ms  n2 hears n1
   310.413 ms  n1 hears n2
  1316.609 ms  n2 has read its data from the other owners
  1522.065 ms  n1 lives in epoch 3
  1569.564 ms  n2 lives in epoch 3
  6322.289 ms  n1 lives in epoch 4
  6322.536 ms  n2 lives in epoch 4
  6331.289 ms  n1 put k1 v2: done (quorum, 1 of 1) after 21.289 ms
  6369.114 ms  n2 hears n3
  6369.371 ms  n3 hears n2
  6407.569 ms  n1 hears n3
  6407.829 ms  n3 hears n1
  7555.661 ms  n3 has read its data from the other owners
  7681.625 ms  n1 lives in epoch 5
  7681.880 ms  n3 lives in epoch 5
  7869.019 ms  n2 lives in epoch 5
 12336.435 ms  n1 lives in epoch 6
 12336.701 ms  n3 lives in epoch 6
 12368.988 ms  n2 lives in epoch 6
 14000.600 ms  n1 hears n3
 14000.837 ms  n3 hears n1
 14023.976 ms  n2 has read its data from the other owners
 14040.500 ms  n2 hears n1 n3, n3 hears n1 n2
 14040.700 ms  n1 hears n2 n3
 14118.713 ms  n1 lives in epoch 7
 14118.913 ms  n2 lives in epoch 7
 14118.913 ms  n2 has read its data from the other owners
 14118.913 ms  n3 lives in epoch 7
 14118.913 ms  n3 has read its data from the other owners
 15049.762 ms  n1 has read its data from the other owners
 15133.797 ms  n1 lives in epoch 8
 15133.997 ms  n2 lives in epoch 8
 15133.997 ms  n3 lives in epoch 8
 15152.425 ms  n3 lives in epoch 9
 15152.625 ms  n1 lives in epoch 9
 15152.625 ms  n2 lives in epoch 9
 16603.506 ms  n2 has read its data from the other owners
 16603.817 ms  n1 has read its data from the other owners
 16607.013 ms  n3 has read its data from the other owners
 16708.339 ms  n1 lives in epoch 10
 16708.539 ms  n2 lives in epoch 10
 16708.539 ms  n3 lives in epoch 10
n1 runs, ready, epoch 10; sees n2 up, n3 up
n1 counts comparisons of records 15, late answers 4, refused for the storage 2, unchanged 3
