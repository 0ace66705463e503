# Two of three disks are lost while the third node is cut off. They wait for it, and for the
# operator.
cluster nodes=3 n=3 consent=500ms
tick 2s
put n1 g red level=all
partition n1 n2 | n3
power_cut n1
power_cut n2
restart n1 empty
restart n2 empty
tick 1500ms
heal
tick 4s
get n1 g
---
     0.400 ms  all nodes hear each other
  2000.550 ms  n1 put g red: done (all, 3 of 3) after 0.550 ms
  2000.950 ms  n1 hears n2, n2 hears n1
  3000.550 ms  n1 marks n3 down
  3000.550 ms  n2 marks n3 down
  3600.400 ms  n3 hears n1 n2
  3600.600 ms  n1 hears n3, n2 hears n3
  3701.650 ms  n1 lives in epoch 2
  3701.850 ms  n2 lives in epoch 2
  3701.850 ms  n3 lives in epoch 2
  6501.650 ms  n2 lives in epoch 3
  6501.650 ms  n2 has read its data from the other owners
  6501.850 ms  n1 lives in epoch 3
  6501.850 ms  n1 has read its data from the other owners
  6501.850 ms  n3 lives in epoch 3
  6701.650 ms  n1 lives in epoch 4
  6701.850 ms  n2 lives in epoch 4
  6701.850 ms  n3 lives in epoch 4
  7001.100 ms  n3 lives in epoch 5
  7001.300 ms  n1 lives in epoch 5
  7001.300 ms  n2 lives in epoch 5
  7500.950 ms  n1 get g: red (quorum, 2 of 3) after 0.400 ms
