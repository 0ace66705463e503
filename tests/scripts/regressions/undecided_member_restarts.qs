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
tick 3700ms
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
  2325.641 ms  n2 has read its data from the other owners
  2517.817 ms  n1 lives in epoch 3
  2518.108 ms  n2 lives in epoch 3
  6319.624 ms  n1 put k1 v2: done (quorum, 1 of 1) after 9.624 ms
  6343.876 ms  n1 lives in epoch 4
  6344.128 ms  n2 lives in epoch 4
  6344.393 ms  n3 hears n1
  6344.640 ms  n1 hears n3
  6369.024 ms  n2 hears n3
  6369.271 ms  n3 hears n2
  8365.186 ms  n3 has read its data from the other owners
  8635.427 ms  n1 lives in epoch 5
  8635.620 ms  n3 lives in epoch 5
  8635.665 ms  n2 lives in epoch 5
 12324.271 ms  n1 lives in epoch 6
 12324.512 ms  n2 lives in epoch 6
 12363.676 ms  n3 lives in epoch 6
 13772.952 ms  n2 has read its data from the other owners
 13779.452 ms  n1 has read its data from the other owners
 16140.578 ms  n1 hears n2
 16140.597 ms  n1 hears n3
 16140.860 ms  n3 hears n1
 16180.500 ms  n2 hears n1 n3, n3 hears n1 n2
 16180.700 ms  n1 hears n2 n3
 16262.165 ms  n1 lives in epoch 7
 16262.365 ms  n2 lives in epoch 7
 16262.365 ms  n2 has read its data from the other owners
 16262.365 ms  n3 lives in epoch 7
 16262.365 ms  n3 has read its data from the other owners
 16592.145 ms  n3 lives in epoch 8
 16592.345 ms  n1 lives in epoch 8
 16592.345 ms  n2 lives in epoch 8
 17178.735 ms  n1 has read its data from the other owners
 17200.714 ms  n1 lives in epoch 9
 17200.914 ms  n2 lives in epoch 9
 17200.914 ms  n3 lives in epoch 9
n1 runs, ready, epoch 9; sees n2 up, n3 up
n1 counts comparisons of records 16, late answers 4, refused for the storage 5
