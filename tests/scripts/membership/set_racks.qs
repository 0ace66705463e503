# Members that began without racks get them, and each key then has one owner in each.
cluster nodes=6 n=3 order.1="n1 1s racks n1:a n2:b n3:c n4:a n5:b n6:c"
tick 100ms
put n1 color red
put n1 shape round
owners color
owners shape
tick 12s
owners color
owners shape
crash n1
crash n4
get n2 color
get n2 shape
---
     0.400 ms  all nodes hear each other
   100.550 ms  n1 put color red: done (quorum, 2 of 3) after 0.550 ms
   101.100 ms  n1 put shape round: done (quorum, 2 of 3) after 0.550 ms
color belongs to n4, n2, n3
shape belongs to n5, n2, n4
  1001.100 ms  n1 lives in epoch 2
  1001.300 ms  n2 lives in epoch 2
  1001.300 ms  n3 lives in epoch 2
  1001.300 ms  n4 lives in epoch 2
  1001.300 ms  n5 lives in epoch 2
  1001.300 ms  n6 lives in epoch 2
  3501.200 ms  n6 has read its data from the other owners
  3501.200 ms  n4 has read its data from the other owners
  3501.200 ms  n5 has read its data from the other owners
  3501.600 ms  n1 has read its data from the other owners
  3501.600 ms  n2 has read its data from the other owners
  3502.050 ms  n3 has read its data from the other owners
  3701.100 ms  n1 lives in epoch 3
  3701.300 ms  n2 lives in epoch 3
  3701.300 ms  n3 lives in epoch 3
  3701.300 ms  n4 lives in epoch 3
  3701.300 ms  n5 lives in epoch 3
  3701.300 ms  n6 lives in epoch 3
color belongs to n4, n2, n3
shape belongs to n5, n4, n3
 12155.400 ms  n2 get color: red (quorum, 2 of 3) after 54.300 ms
 12155.800 ms  n2 get shape: round (quorum, 2 of 3) after 0.400 ms
