# n6 joins while the cluster runs. The members agree on the next epoch, n6 reads its ranges from the
# others, and then it is a member.
cluster nodes=6 members=5 n=3 seed=1
tick 10ms
put n1 color red
put n2 shape round
put n3 taste sweet
owners taste
join n6
tick 4s
owners color
owners shape
owners taste
get n6 color
get n1 taste
status n6
---
     0.400 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5, n3 hears n1 n2 n4 n5, n4 hears n1 n2 n3 n5, n5 hears n1 n2 n3 n4
    10.550 ms  n1 put color red: done (quorum, 2 of 3) after 0.550 ms
    11.100 ms  n2 put shape round: done (quorum, 2 of 3) after 0.550 ms
    11.650 ms  n3 put taste sweet: done (quorum, 2 of 3) after 0.550 ms
taste belongs to n5, n2, n4
    12.750 ms  n1 lives in epoch 2
    12.950 ms  n2 lives in epoch 2
    12.950 ms  n3 lives in epoch 2
    12.950 ms  n4 lives in epoch 2
    12.950 ms  n5 lives in epoch 2
    13.150 ms  n6 hears n1 n2 n3 n4 n5
    13.350 ms  n1 hears n6, n2 hears n6, n3 hears n6, n4 hears n6, n5 hears n6
  2014.750 ms  n6 has read its data from the other owners
  2301.100 ms  n1 lives in epoch 3
  2301.300 ms  n2 lives in epoch 3
  2301.300 ms  n3 lives in epoch 3
  2301.300 ms  n4 lives in epoch 3
  2301.300 ms  n5 lives in epoch 3
  2301.300 ms  n6 lives in epoch 3
color belongs to n4, n2, n3
shape belongs to n5, n2, n4
taste belongs to n5, n2, n4
  4012.050 ms  n6 get color: red (quorum, 2 of 3) after 0.400 ms
  4012.450 ms  n1 get taste: sweet (quorum, 2 of 3) after 0.400 ms
n6 runs, ready, epoch 3; sees n1 up, n2 up, n3 up, n4 up, n5 up

# n2 leaves. What it owned is read by those who own it now.
put n2 color blue
leave n2
tick 4s
owners color
get n4 color level=all
get n5 shape level=all
get n2 taste
status n1
---
  4013.000 ms  n2 put color blue: done (quorum, 2 of 3) after 0.550 ms
  4014.100 ms  n1 lives in epoch 4
  4014.300 ms  n2 lives in epoch 4
  4014.300 ms  n3 lives in epoch 4
  4014.300 ms  n4 lives in epoch 4
  4014.300 ms  n5 lives in epoch 4
  4014.300 ms  n6 lives in epoch 4
  6501.400 ms  n6 has read its data from the other owners
  6501.600 ms  n1 has read its data from the other owners
  6501.600 ms  n4 has read its data from the other owners
  6502.050 ms  n3 has read its data from the other owners
  6502.050 ms  n5 has read its data from the other owners
  6701.100 ms  n1 lives in epoch 5
  6701.300 ms  n3 lives in epoch 5
  6701.300 ms  n4 lives in epoch 5
  6701.300 ms  n5 lives in epoch 5
  6701.300 ms  n6 lives in epoch 5
  6800.400 ms  n2 lives in epoch 5
color belongs to n4, n3, n5
  8013.400 ms  n4 get color: blue (all, 3 of 3) after 0.400 ms
  8013.800 ms  n5 get shape: round (all, 3 of 3) after 0.400 ms
  8014.200 ms  n2 get taste: sweet (quorum, 2 of 3) after 0.400 ms
n1 runs, ready, epoch 5; sees n3 up, n4 up, n5 up, n6 up
n1 counts late answers 16
