# Half of the members are lost, so no majority can remove them. A `quorum` write has reached at
# least one node of the other data centre, and the recovery copies it to the rest. A `local_quorum`
# write may have reached none.
cluster nodes=6 locations=east:3,west:3 n=east:3,west:3 linearizable=lock order.1="n1 6s recover n4 n5 n6"
tick 1s
partition n1 n2 | n3 n4 n5 n6
put n4 global kept level=quorum
put n4 lock ann
partition n1 n2 n3 | n4 n5 n6
put n4 local lost level=local_quorum
crash n4
crash n5
crash n6
heal
tick 4s
get n1 global level=quorum
---
     0.400 ms  all nodes hear each other
  1505.550 ms  n4 put global kept: done (quorum, 4 of 6) after 505.550 ms
  1506.650 ms  n4 put lock ann: done (quorum, 4 of 6) after 1.100 ms
  1507.200 ms  n4 put local lost: done (local_quorum) after 0.550 ms
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n1 suspects n6, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n2 suspects n6, score 2.10
  3600.000 ms  n3 suspects n4, score 2.10
  3600.000 ms  n3 suspects n5, score 2.10
  3600.000 ms  n3 suspects n6, score 2.10
  4100.000 ms  n1 marks n4 down
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n1 marks n6 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n2 marks n6 down
  4600.000 ms  n3 marks n4 down
  4600.000 ms  n3 marks n5 down
  4600.000 ms  n3 marks n6 down
  5507.200 ms  n1 get global: not done after 0.000 ms: too few live replicas: 4 needed, 3 alive

tick 10s
expect n1 holds global kept
get n1 lock
get n1 local level=all
put n2 global later level=all
---
  6001.100 ms  n1 lives in epoch 2
  6001.300 ms  n2 lives in epoch 2
  6001.300 ms  n3 lives in epoch 2
  8500.800 ms  n3 has read its data from the other owners
  8501.250 ms  n1 has read its data from the other owners
  8501.250 ms  n2 has read its data from the other owners
  8801.100 ms  n1 lives in epoch 3
  8801.300 ms  n2 lives in epoch 3
  8801.300 ms  n3 lives in epoch 3
 15516.100 ms  n1 get lock: ann (quorum, 2 of 3) after 8.900 ms
 15516.500 ms  n1 get local: nothing (all, 3 of 3) after 0.400 ms
 15517.050 ms  n2 put global later: done (all, 3 of 3) after 0.550 ms

# A node that returns is fenced by the first survivor that it reaches.
restart n4
tick 1s
put n4 global stale level=local_one
tick 5s
get n1 global level=all
get n1 local level=all
---
 16517.050 ms  n4 marks n1 down
 16517.050 ms  n4 marks n2 down
 16517.050 ms  n4 marks n3 down
 16517.050 ms  n4 marks n5 down
 16517.050 ms  n4 marks n6 down
 16517.050 ms  n4 put global stale: not done after 0.000 ms: the cluster has recovered without this node, which is therefore fenced. Stop it; its folder is kept. To use the machine again, run `quorate cluster join` with another id
 21517.450 ms  n1 get global: later (all, 3 of 3) after 0.400 ms
 21517.850 ms  n1 get local: nothing (all, 3 of 3) after 0.400 ms
