# n4 joins while its disk is never at rest. It waited for a moment without open writes, and never
# became an owner.
cluster nodes=4 members=3 n=3 commit="constant(100ms)"
tick 1s
join n4
put n1 k0 red &
tick 90ms
put n2 k1 red &
tick 90ms
put n3 k2 red &
tick 90ms
put n1 k3 red &
tick 90ms
put n2 k4 red &
tick 90ms
put n3 k5 red &
tick 90ms
put n1 k6 red &
tick 90ms
put n2 k7 red &
tick 90ms
put n3 k8 red &
tick 90ms
put n1 k9 red &
tick 90ms
put n2 k10 red &
tick 90ms
put n3 k11 red &
tick 90ms
put n1 k12 red &
tick 90ms
put n2 k13 red &
tick 90ms
put n3 k14 red &
tick 90ms
put n1 k15 red &
tick 90ms
put n2 k16 red &
tick 90ms
put n3 k17 red &
tick 90ms
put n1 k18 red &
tick 90ms
put n2 k19 red &
tick 90ms
put n3 k20 red &
tick 90ms
put n1 k21 red &
tick 90ms
put n2 k22 red &
tick 90ms
put n3 k23 red &
tick 90ms
put n1 k24 red &
tick 90ms
put n2 k25 red &
tick 90ms
put n3 k26 red &
tick 90ms
put n1 k27 red &
tick 90ms
put n2 k28 red &
tick 90ms
put n3 k29 red &
tick 90ms
put n1 k30 red &
tick 90ms
put n2 k31 red &
tick 90ms
put n3 k32 red &
tick 90ms
put n1 k33 red &
tick 90ms
put n2 k34 red &
tick 90ms
put n3 k35 red &
tick 90ms
put n1 k36 red &
tick 90ms
put n2 k37 red &
tick 90ms
put n3 k38 red &
tick 90ms
put n1 k39 red &
tick 90ms
put n2 k40 red &
tick 90ms
put n3 k41 red &
tick 90ms
put n1 k42 red &
tick 90ms
put n2 k43 red &
tick 90ms
put n3 k44 red &
tick 90ms
status n4
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1100.400 ms  n1 put k0 red: done (quorum, 2 of 3) after 100.400 ms
  1200.200 ms  n2 put k1 red: done (quorum, 2 of 3) after 110.200 ms
  1300.200 ms  n3 put k2 red: done (quorum, 2 of 3) after 120.200 ms
  1400.400 ms  n1 put k3 red: done (quorum, 2 of 3) after 130.400 ms
  1500.200 ms  n2 put k4 red: done (quorum, 2 of 3) after 140.200 ms
  1500.400 ms  n1 lives in epoch 2
  1500.600 ms  n2 lives in epoch 2
  1500.600 ms  n3 lives in epoch 2
  1500.800 ms  n4 hears n1 n2 n3
  1501.000 ms  n1 hears n4, n2 hears n4, n3 hears n4
  1600.200 ms  n3 put k5 red: done (quorum, 2 of 3) after 150.200 ms
  1700.400 ms  n1 put k6 red: done (quorum, 2 of 3) after 160.400 ms
  1800.200 ms  n2 put k7 red: done (quorum, 2 of 3) after 170.200 ms
  1900.200 ms  n3 put k8 red: done (quorum, 2 of 3) after 180.200 ms
  2000.400 ms  n1 put k9 red: done (quorum, 2 of 3) after 190.400 ms
  2100.200 ms  n2 put k10 red: done (quorum, 2 of 3) after 200.200 ms
  2100.200 ms  n3 put k11 red: done (quorum, 2 of 3) after 110.200 ms
  2200.400 ms  n1 put k12 red: done (quorum, 2 of 3) after 120.400 ms
  2300.400 ms  n2 put k13 red: done (quorum, 2 of 3) after 130.400 ms
  2400.400 ms  n3 put k14 red: done (quorum, 2 of 3) after 140.400 ms
  2500.400 ms  n1 put k15 red: done (quorum, 2 of 3) after 150.400 ms
  2600.400 ms  n2 put k16 red: done (quorum, 2 of 3) after 160.400 ms
  2700.400 ms  n3 put k17 red: done (quorum, 2 of 3) after 170.400 ms
  2800.400 ms  n1 put k18 red: done (quorum, 2 of 3) after 180.400 ms
  2900.200 ms  n2 put k19 red: done (quorum, 2 of 3) after 190.200 ms
  3000.200 ms  n3 put k20 red: done (quorum, 2 of 3) after 200.200 ms
  3000.400 ms  n1 put k21 red: done (quorum, 2 of 3) after 110.400 ms
  3100.200 ms  n2 put k22 red: done (quorum, 2 of 3) after 120.200 ms
  3200.200 ms  n3 put k23 red: done (quorum, 2 of 3) after 130.200 ms
  3300.400 ms  n1 put k24 red: done (quorum, 2 of 3) after 140.400 ms
  3400.200 ms  n2 put k25 red: done (quorum, 2 of 3) after 150.200 ms
  3500.200 ms  n3 put k26 red: done (quorum, 2 of 3) after 160.200 ms
  3600.400 ms  n1 put k27 red: done (quorum, 2 of 3) after 170.400 ms
  3700.200 ms  n2 put k28 red: done (quorum, 2 of 3) after 180.200 ms
  3800.200 ms  n3 put k29 red: done (quorum, 2 of 3) after 190.200 ms
  3900.400 ms  n1 put k30 red: done (quorum, 2 of 3) after 200.400 ms
  3900.400 ms  n2 put k31 red: done (quorum, 2 of 3) after 110.400 ms
  4000.400 ms  n3 put k32 red: done (quorum, 2 of 3) after 120.400 ms
  4100.400 ms  n1 put k33 red: done (quorum, 2 of 3) after 130.400 ms
  4200.400 ms  n2 put k34 red: done (quorum, 2 of 3) after 140.400 ms
  4300.400 ms  n3 put k35 red: done (quorum, 2 of 3) after 150.400 ms
  4400.400 ms  n1 put k36 red: done (quorum, 2 of 3) after 160.400 ms
  4500.200 ms  n2 put k37 red: done (quorum, 2 of 3) after 170.200 ms
  4600.400 ms  n3 put k38 red: done (quorum, 2 of 3) after 180.400 ms
  4690.200 ms  n4 has read its data from the other owners
  4700.400 ms  n1 put k39 red: done (quorum, 2 of 3) after 190.400 ms
  4800.400 ms  n3 put k41 red: done (quorum, 2 of 3) after 110.400 ms
  4800.400 ms  n2 put k40 red: done (quorum, 2 of 3) after 200.400 ms
  4900.400 ms  n1 put k42 red: done (quorum, 2 of 3) after 120.400 ms
  5000.200 ms  n2 put k43 red: done (quorum, 2 of 3) after 130.200 ms
n4 runs, ready, epoch 2; sees n1 up, n2 up, n3 up
n4 waits for saves 1
n4 counts unchanged 4
