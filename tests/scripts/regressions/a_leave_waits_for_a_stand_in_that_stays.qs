# n1 stood in beside n4, and is to take its place. n4 stays until the others have the write.
cluster nodes=4 n=3 sloppy=on
tick 1s
owners a
put n1 a old level=all
partition n1 n4 | n2 n3
tick 5s
put n4 a new
disk n2 low
disk n3 low
heal
tick 2s
leave n4
tick 20s
tick 120s
crash n1
disk n2 free
disk n3 free
restart n1 empty
tick 20s
get n2 a level=all
status n2
---
     0.400 ms  all nodes hear each other
a belongs to n4, n2, n3
  1000.550 ms  n1 put a old: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n3 down
  6001.100 ms  n4 put a new: done (quorum, 2 of 3) after 0.550 ms
  6100.400 ms  n1 hears n2 n3, n2 hears n1 n4, n3 hears n1 n4, n4 hears n2 n3
  8002.200 ms  n1 lives in epoch 2
  8002.400 ms  n2 lives in epoch 2
  8002.400 ms  n3 lives in epoch 2
  8002.400 ms  n4 lives in epoch 2
 10501.200 ms  n2 has read its data from the other owners
 10501.200 ms  n3 has read its data from the other owners
 10502.100 ms  n1 has read its data from the other owners
148001.500 ms  n1 lives in epoch 2
148001.500 ms  n1 hears n2 n3 n4
148001.700 ms  n2 hears n1, n3 hears n1, n4 hears n1
150003.500 ms  n1 has read its data from the other owners
150102.200 ms  n1 lives in epoch 3
150102.400 ms  n2 lives in epoch 3
150102.400 ms  n3 lives in epoch 3
150200.400 ms  n4 lives in epoch 3
152200.000 ms  n4 suspects n1, score 2.10
152200.000 ms  n4 suspects n2, score 2.10
152200.000 ms  n4 suspects n3, score 2.10
153200.000 ms  n4 marks n1 down
153200.000 ms  n4 marks n2 down
153200.000 ms  n4 marks n3 down
168002.050 ms  n2 get a: new (all, 3 of 3) after 0.950 ms
n2 runs, ready, epoch 3; sees n1 up, n3 up
n2 counts read repairs 1, repair merges 2, refused for the storage 33
