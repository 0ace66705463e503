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
  1525.309 ms  n2 has read its data from the other owners
  1717.817 ms  n1 lives in epoch 3
  1868.987 ms  n2 lives in epoch 3
  6321.071 ms  n1 lives in epoch 4
  6321.339 ms  n2 lives in epoch 4
  6321.562 ms  n3 hears n1
  6321.816 ms  n1 hears n3
  6337.397 ms  n1 put k1 v2: done (quorum, 1 of 1) after 27.397 ms
  6368.993 ms  n2 hears n3
  6369.238 ms  n3 hears n2
  7589.988 ms  n3 has read its data from the other owners
  7831.475 ms  n1 lives in epoch 5
  7831.725 ms  n3 lives in epoch 5
  7831.745 ms  n2 lives in epoch 5
 12323.952 ms  n1 lives in epoch 6
 12324.212 ms  n3 lives in epoch 6
 12324.255 ms  n2 lives in epoch 6
 13791.134 ms  n3 has read its data from the other owners
 13794.821 ms  n1 has read its data from the other owners
 13801.056 ms  n2 has read its data from the other owners
 14000.591 ms  n1 hears n2
 14000.603 ms  n1 hears n3
 14000.841 ms  n2 hears n1
 14040.500 ms  n2 hears n1 n3, n3 hears n1 n2
 14040.700 ms  n1 hears n2 n3
 14113.986 ms  n1 lives in epoch 7
 14114.186 ms  n2 lives in epoch 7
 14114.186 ms  n2 has read its data from the other owners
 14114.186 ms  n3 lives in epoch 7
 14114.186 ms  n3 has read its data from the other owners
 14568.868 ms  n3 lives in epoch 8
 14569.068 ms  n1 lives in epoch 8
 14569.068 ms  n2 lives in epoch 8
 15063.678 ms  n1 has read its data from the other owners
 15098.690 ms  n1 lives in epoch 9
 15098.890 ms  n2 lives in epoch 9
 15098.890 ms  n3 lives in epoch 9
n1 runs, ready, epoch 9; sees n2 up, n3 up
n1 counts comparisons of records 16, late answers 2, refused for the storage 5
