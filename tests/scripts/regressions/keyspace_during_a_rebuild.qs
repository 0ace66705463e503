# A keyspace in a file waits for a rebuild. Epochs without a move do not restart that.
cluster nodes=3 n=3 stream_kib_per_s=1 edit.1="n1 1s keyspace cart/ conflict=or_set"
tick 300ms
put n1 k0 ..............................0
put n1 k1 ..............................1
put n1 k2 ..............................2
put n1 k3 ..............................3
put n1 k4 ..............................4
put n1 k5 ..............................5
put n1 k6 ..............................6
put n1 k7 ..............................7
put n1 k8 ..............................8
put n1 k9 ..............................9
put n1 k10 ..............................10
put n1 k11 ..............................11
put n1 k12 ..............................12
put n1 k13 ..............................13
put n1 k14 ..............................14
put n1 k15 ..............................15
put n1 k16 ..............................16
put n1 k17 ..............................17
put n1 k18 ..............................18
put n1 k19 ..............................19
tick 1s
keyspace n2 other/
crash n3
tick 1s
restart n3 empty
crash n1
restart n1
tick 4s
keyspaces n2
tick 3s
keyspaces n2
---
     0.400 ms  all nodes hear each other
   300.550 ms  n1 put k0 ..............................0: done (quorum, 2 of 3) after 0.550 ms
   301.100 ms  n1 put k1 ..............................1: done (quorum, 2 of 3) after 0.550 ms
   301.650 ms  n1 put k2 ..............................2: done (quorum, 2 of 3) after 0.550 ms
   302.200 ms  n1 put k3 ..............................3: done (quorum, 2 of 3) after 0.550 ms
   302.750 ms  n1 put k4 ..............................4: done (quorum, 2 of 3) after 0.550 ms
   303.300 ms  n1 put k5 ..............................5: done (quorum, 2 of 3) after 0.550 ms
   303.850 ms  n1 put k6 ..............................6: done (quorum, 2 of 3) after 0.550 ms
   304.400 ms  n1 put k7 ..............................7: done (quorum, 2 of 3) after 0.550 ms
   304.950 ms  n1 put k8 ..............................8: done (quorum, 2 of 3) after 0.550 ms
   305.500 ms  n1 put k9 ..............................9: done (quorum, 2 of 3) after 0.550 ms
   306.050 ms  n1 put k10 ..............................10: done (quorum, 2 of 3) after 0.550 ms
   306.600 ms  n1 put k11 ..............................11: done (quorum, 2 of 3) after 0.550 ms
   307.150 ms  n1 put k12 ..............................12: done (quorum, 2 of 3) after 0.550 ms
   307.700 ms  n1 put k13 ..............................13: done (quorum, 2 of 3) after 0.550 ms
   308.250 ms  n1 put k14 ..............................14: done (quorum, 2 of 3) after 0.550 ms
   308.800 ms  n1 put k15 ..............................15: done (quorum, 2 of 3) after 0.550 ms
   309.350 ms  n1 put k16 ..............................16: done (quorum, 2 of 3) after 0.550 ms
   309.900 ms  n1 put k17 ..............................17: done (quorum, 2 of 3) after 0.550 ms
   310.450 ms  n1 put k18 ..............................18: done (quorum, 2 of 3) after 0.550 ms
   311.000 ms  n1 put k19 ..............................19: done (quorum, 2 of 3) after 0.550 ms
  1312.100 ms  n2 lives in epoch 2
  1312.300 ms  n1 lives in epoch 2
  2311.400 ms  n3 lives in epoch 2
  2311.400 ms  n1 hears n2 n3, n3 hears n1 n2
  2311.600 ms  n2 hears n3 n1
n2 has fenced other/
  6912.100 ms  n3 lives in epoch 3
  6912.300 ms  n1 lives in epoch 3
  6912.300 ms  n2 lives in epoch 3
  8100.600 ms  n3 has read its data from the other owners
  8212.100 ms  n1 lives in epoch 4
  8212.300 ms  n2 lives in epoch 4
  8212.300 ms  n3 lives in epoch 4
  8214.400 ms  n1 lives in epoch 5
  8214.600 ms  n2 lives in epoch 5
  8214.600 ms  n3 lives in epoch 5
n2 has cart/ conflict=or_set
