# One node grows into three, loses its disk and is cut off. It acknowledges nothing alone.
cluster nodes=3 members=1 n=1 found=never
tick 300ms
put n1 color red
join n2
tick 4s
join n3
tick 4s
resize 3
tick 4s
crash n1
partition n1 | n2 n3
restart n1 empty
tick 10s
put n1 color blue level=all
heal
tick 4s
expect n1 holds color red
---
   300.150 ms  n1 put color red: done (quorum, 1 of 1) after 0.150 ms
   300.450 ms  n1 lives in epoch 2
   300.850 ms  n2 hears n1
   301.050 ms  n1 hears n2
  2301.300 ms  n2 has read its data from the other owners
  2500.300 ms  n1 lives in epoch 3
  2500.500 ms  n2 lives in epoch 3
  4301.250 ms  n1 lives in epoch 4
  4301.450 ms  n2 lives in epoch 4
  4301.650 ms  n3 hears n1 n2
  4301.850 ms  n1 hears n3, n2 hears n3
  6302.050 ms  n3 has read its data from the other owners
  6501.100 ms  n1 lives in epoch 5
  6501.300 ms  n2 lives in epoch 5
  6501.300 ms  n3 lives in epoch 5
  8301.250 ms  n1 lives in epoch 6
  8301.450 ms  n2 lives in epoch 6
  8301.450 ms  n3 lives in epoch 6
 10702.250 ms  n2 has read its data from the other owners
 10702.700 ms  n1 has read its data from the other owners
 10801.450 ms  n3 has read its data from the other owners
 11001.100 ms  n1 lives in epoch 7
 11001.300 ms  n2 lives in epoch 7
 11001.300 ms  n3 lives in epoch 7
 14300.450 ms  n2 suspects n1, score 2.00
 14301.250 ms  n3 suspects n1, score 2.00
 15300.450 ms  n2 marks n1 down
 15301.250 ms  n3 marks n1 down
 22300.150 ms  n1 put color blue: not done after 0.000 ms: it has not found its cluster
 22400.550 ms  n1 hears n2 n3
 22400.750 ms  n2 hears n1, n3 hears n1
 24401.700 ms  n1 has read its data from the other owners
