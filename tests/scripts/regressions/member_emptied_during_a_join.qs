# n3 cannot read its data, so the change must stay in epoch 2.
cluster nodes=4 members=3 n=3
tick 500ms
put n1 a red level=all
cut n3 -> n1
cut n3 -> n2
cut n3 -> n4
join n4
tick 100ms
crash n3
heal
restart n3 empty
cut n2 -> n3
tick 20s
status n3
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
   500.550 ms  n1 put a red: done (all, 3 of 3) after 0.550 ms
   501.650 ms  n1 lives in epoch 2
   501.850 ms  n2 lives in epoch 2
   501.850 ms  n3 lives in epoch 2
   502.050 ms  n4 hears n1 n2
   502.250 ms  n1 hears n4, n2 hears n4
   600.750 ms  n1 learns that n3 does not hear it
   600.750 ms  n2 learns that n3 does not hear it
   600.950 ms  n3 lives in epoch 2
   602.050 ms  n4 hears n3
   602.250 ms  n3 hears n4
   700.200 ms  n3 hears n1
   700.400 ms  n1 hears n3
  1600.550 ms  n3 marks n2 down
  2800.600 ms  n4 has read its data from the other owners
n3 runs, not ready, epoch 2; sees n1 up, n2 down, n4 up
