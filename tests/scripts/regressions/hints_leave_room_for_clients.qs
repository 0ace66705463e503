# Hints for a slow node took all places of a low `in_flight`, and lone puts were refused.
cluster nodes=3 n=3 in_flight=16
tick 1s
crash n3
tick 5s
put n1 k0 v
put n1 k1 v
put n1 k2 v
put n1 k3 v
put n1 k4 v
put n1 k5 v
put n1 k6 v
put n1 k7 v
put n1 k8 v
put n1 k9 v
put n1 k10 v
put n1 k11 v
put n1 k12 v
put n1 k13 v
put n1 k14 v
put n1 k15 v
put n1 k16 v
put n1 k17 v
put n1 k18 v
put n1 k19 v
put n1 k20 v
put n1 k21 v
put n1 k22 v
put n1 k23 v
put n1 k24 v
put n1 k25 v
put n1 k26 v
put n1 k27 v
put n1 k28 v
put n1 k29 v
put n1 k30 v
put n1 k31 v
put n1 k32 v
put n1 k33 v
put n1 k34 v
put n1 k35 v
put n1 k36 v
put n1 k37 v
put n1 k38 v
put n1 k39 v
put n1 k40 v
put n1 k41 v
put n1 k42 v
put n1 k43 v
put n1 k44 v
put n1 k45 v
put n1 k46 v
put n1 k47 v
put n1 k48 v
put n1 k49 v
put n1 k50 v
put n1 k51 v
put n1 k52 v
put n1 k53 v
put n1 k54 v
put n1 k55 v
put n1 k56 v
put n1 k57 v
put n1 k58 v
put n1 k59 v
put n1 k60 v
put n1 k61 v
put n1 k62 v
put n1 k63 v
disk n3 slow=200ms
restart n3
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
tick 300ms
put n1 a v
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n3 down
  6000.550 ms  n1 put k0 v: done (quorum, 2 of 3) after 0.550 ms
  6001.100 ms  n1 put k1 v: done (quorum, 2 of 3) after 0.550 ms
  6001.650 ms  n1 put k2 v: done (quorum, 2 of 3) after 0.550 ms
  6002.200 ms  n1 put k3 v: done (quorum, 2 of 3) after 0.550 ms
  6002.750 ms  n1 put k4 v: done (quorum, 2 of 3) after 0.550 ms
  6003.300 ms  n1 put k5 v: done (quorum, 2 of 3) after 0.550 ms
  6003.850 ms  n1 put k6 v: done (quorum, 2 of 3) after 0.550 ms
  6004.400 ms  n1 put k7 v: done (quorum, 2 of 3) after 0.550 ms
  6004.950 ms  n1 put k8 v: done (quorum, 2 of 3) after 0.550 ms
  6005.500 ms  n1 put k9 v: done (quorum, 2 of 3) after 0.550 ms
  6006.050 ms  n1 put k10 v: done (quorum, 2 of 3) after 0.550 ms
  6006.600 ms  n1 put k11 v: done (quorum, 2 of 3) after 0.550 ms
  6007.150 ms  n1 put k12 v: done (quorum, 2 of 3) after 0.550 ms
  6007.700 ms  n1 put k13 v: done (quorum, 2 of 3) after 0.550 ms
  6008.250 ms  n1 put k14 v: done (quorum, 2 of 3) after 0.550 ms
  6008.800 ms  n1 put k15 v: done (quorum, 2 of 3) after 0.550 ms
  6009.350 ms  n1 put k16 v: done (quorum, 2 of 3) after 0.550 ms
  6009.900 ms  n1 put k17 v: done (quorum, 2 of 3) after 0.550 ms
  6010.450 ms  n1 put k18 v: done (quorum, 2 of 3) after 0.550 ms
  6011.000 ms  n1 put k19 v: done (quorum, 2 of 3) after 0.550 ms
  6011.550 ms  n1 put k20 v: done (quorum, 2 of 3) after 0.550 ms
  6012.100 ms  n1 put k21 v: done (quorum, 2 of 3) after 0.550 ms
  6012.650 ms  n1 put k22 v: done (quorum, 2 of 3) after 0.550 ms
  6013.200 ms  n1 put k23 v: done (quorum, 2 of 3) after 0.550 ms
  6013.750 ms  n1 put k24 v: done (quorum, 2 of 3) after 0.550 ms
  6014.300 ms  n1 put k25 v: done (quorum, 2 of 3) after 0.550 ms
  6014.850 ms  n1 put k26 v: done (quorum, 2 of 3) after 0.550 ms
  6015.400 ms  n1 put k27 v: done (quorum, 2 of 3) after 0.550 ms
  6015.950 ms  n1 put k28 v: done (quorum, 2 of 3) after 0.550 ms
  6016.500 ms  n1 put k29 v: done (quorum, 2 of 3) after 0.550 ms
  6017.050 ms  n1 put k30 v: done (quorum, 2 of 3) after 0.550 ms
  6017.600 ms  n1 put k31 v: done (quorum, 2 of 3) after 0.550 ms
  6018.150 ms  n1 put k32 v: done (quorum, 2 of 3) after 0.550 ms
  6018.700 ms  n1 put k33 v: done (quorum, 2 of 3) after 0.550 ms
  6019.250 ms  n1 put k34 v: done (quorum, 2 of 3) after 0.550 ms
  6019.800 ms  n1 put k35 v: done (quorum, 2 of 3) after 0.550 ms
  6020.350 ms  n1 put k36 v: done (quorum, 2 of 3) after 0.550 ms
  6020.900 ms  n1 put k37 v: done (quorum, 2 of 3) after 0.550 ms
  6021.450 ms  n1 put k38 v: done (quorum, 2 of 3) after 0.550 ms
  6022.000 ms  n1 put k39 v: done (quorum, 2 of 3) after 0.550 ms
  6022.550 ms  n1 put k40 v: done (quorum, 2 of 3) after 0.550 ms
  6023.100 ms  n1 put k41 v: done (quorum, 2 of 3) after 0.550 ms
  6023.650 ms  n1 put k42 v: done (quorum, 2 of 3) after 0.550 ms
  6024.200 ms  n1 put k43 v: done (quorum, 2 of 3) after 0.550 ms
  6024.750 ms  n1 put k44 v: done (quorum, 2 of 3) after 0.550 ms
  6025.300 ms  n1 put k45 v: done (quorum, 2 of 3) after 0.550 ms
  6025.850 ms  n1 put k46 v: done (quorum, 2 of 3) after 0.550 ms
  6026.400 ms  n1 put k47 v: done (quorum, 2 of 3) after 0.550 ms
  6026.950 ms  n1 put k48 v: done (quorum, 2 of 3) after 0.550 ms
  6027.500 ms  n1 put k49 v: done (quorum, 2 of 3) after 0.550 ms
  6028.050 ms  n1 put k50 v: done (quorum, 2 of 3) after 0.550 ms
  6028.600 ms  n1 put k51 v: done (quorum, 2 of 3) after 0.550 ms
  6029.150 ms  n1 put k52 v: done (quorum, 2 of 3) after 0.550 ms
  6029.700 ms  n1 put k53 v: done (quorum, 2 of 3) after 0.550 ms
  6030.250 ms  n1 put k54 v: done (quorum, 2 of 3) after 0.550 ms
  6030.800 ms  n1 put k55 v: done (quorum, 2 of 3) after 0.550 ms
  6031.350 ms  n1 put k56 v: done (quorum, 2 of 3) after 0.550 ms
  6031.900 ms  n1 put k57 v: done (quorum, 2 of 3) after 0.550 ms
  6032.450 ms  n1 put k58 v: done (quorum, 2 of 3) after 0.550 ms
  6033.000 ms  n1 put k59 v: done (quorum, 2 of 3) after 0.550 ms
  6033.550 ms  n1 put k60 v: done (quorum, 2 of 3) after 0.550 ms
  6034.100 ms  n1 put k61 v: done (quorum, 2 of 3) after 0.550 ms
  6034.650 ms  n1 put k62 v: done (quorum, 2 of 3) after 0.550 ms
  6035.200 ms  n1 put k63 v: done (quorum, 2 of 3) after 0.550 ms
  6035.600 ms  n3 hears n1 n2
  6035.800 ms  n1 hears n3, n2 hears n3
  6335.750 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  6636.300 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  6936.850 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  7237.400 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  7537.950 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  7838.500 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  8139.050 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  8439.600 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  8740.150 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  9040.700 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  9341.250 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  9641.800 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
  9942.350 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
 10242.900 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
 10543.450 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
 10844.000 ms  n1 put a v: done (quorum, 2 of 3) after 0.550 ms
