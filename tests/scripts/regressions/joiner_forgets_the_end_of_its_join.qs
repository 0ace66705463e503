# Only n1 and n4 know that the join has ended. n4 then loses its disk, and must not vote with n2 and n3.
cluster nodes=4 members=3 n=3
tick 300ms
join n4
tick 2200900us
partition n1 n4 | n2 | n3
tick 5s
put n1 k0 new
crash n4
heal
partition n1 | n2 n3 n4
partition n2 | n3
tick 1s
restart n4 empty
tick 10s
get n4 k0
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
   301.100 ms  n1 lives in epoch 2
   301.300 ms  n2 lives in epoch 2
   301.300 ms  n3 lives in epoch 2
   301.500 ms  n4 hears n1 n2 n3
   301.700 ms  n1 hears n4, n2 hears n4, n3 hears n4
  2302.300 ms  n4 has read its data from the other owners
  2501.100 ms  n1 lives in epoch 3
  2501.300 ms  n4 lives in epoch 3
  4500.000 ms  n2 suspects n4, score 2.10
  4500.000 ms  n3 suspects n4, score 2.10
  4501.100 ms  n4 suspects n2, score 2.00
  4501.100 ms  n4 suspects n3, score 2.00
  4600.000 ms  n1 suspects n2, score 2.10
  4600.000 ms  n1 suspects n3, score 2.10
  4600.000 ms  n2 suspects n1, score 2.10
  4600.000 ms  n2 suspects n3, score 2.10
  4600.000 ms  n3 suspects n1, score 2.10
  4600.000 ms  n3 suspects n2, score 2.10
  5500.000 ms  n2 marks n4 down
  5500.000 ms  n3 marks n4 down
  5501.100 ms  n4 marks n2 down
  5501.100 ms  n4 marks n3 down
  5600.000 ms  n1 marks n2 down
  5600.000 ms  n1 marks n3 down
  5600.000 ms  n2 marks n1 down
  5600.000 ms  n2 marks n3 down
  5600.000 ms  n3 marks n1 down
  5600.000 ms  n3 marks n2 down
  7501.450 ms  n1 put k0 new: done (quorum, 2 of 3) after 0.550 ms
  8501.850 ms  n4 hears n2 n3
  8502.050 ms  n2 hears n4, n3 hears n4
  9501.450 ms  n4 marks n1 down
  9600.000 ms  n1 suspects n4, score 2.10
 10600.000 ms  n1 marks n4 down
 23505.000 ms  n4 get k0: not done after 5003.550 ms: timed out: 1 of 2 replicas answered
