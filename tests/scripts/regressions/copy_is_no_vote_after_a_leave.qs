# A new owner copies a value that one of three had accepted. That makes no majority.
# Once a get showed ann, and the next one bob.
cluster nodes=4 n=3 linearizable=lock delay="constant(10ms)"
tick 3s
put n3 lock4 free as=v0
tick 1s
# accepted by n1 alone
put n1 lock4 ann context=v0 &
tick 15ms
partition n1 | n2 n3 n4
tick 2100ms
# promised by n2 and n3, accepted by n2 alone
put n2 lock4 bob context=v0 &
tick 15ms
partition n1 | n2 | n3 n4
tick 2100ms
heal
cut n2 -> n4
tick 1s
leave n3
tick 8s
owners lock4
get n4 lock4
get n1 lock4
heal
tick 130s
get n1 lock4
get n4 lock4
---
    20.000 ms  all nodes hear each other
  3040.300 ms  n3 put lock4 free: done (quorum, 2 of 3) after 40.300 ms
  6045.000 ms  n1 put lock4 ann: unknown after 2004.700 ms: timed out: 1 of 2 replicas answered
  6100.000 ms  n1 suspects n2, score 2.09
  6100.000 ms  n1 suspects n3, score 2.09
  6100.000 ms  n1 suspects n4, score 2.09
  6100.000 ms  n2 suspects n1, score 2.09
  6100.000 ms  n3 suspects n1, score 2.09
  6100.000 ms  n4 suspects n1, score 2.09
  7100.000 ms  n1 marks n2 down
  7100.000 ms  n1 marks n3 down
  7100.000 ms  n1 marks n4 down
  7100.000 ms  n2 marks n1 down
  7100.000 ms  n3 marks n1 down
  7100.000 ms  n4 marks n1 down
  8160.000 ms  n2 put lock4 bob: unknown after 2004.700 ms: timed out: 1 of 2 replicas answered
  8200.000 ms  n2 suspects n3, score 2.09
  8200.000 ms  n2 suspects n4, score 2.09
  8200.000 ms  n3 suspects n2, score 2.09
  8200.000 ms  n4 suspects n2, score 2.09
  8310.000 ms  n2 hears n3 n4, n3 hears n2
  8320.000 ms  n1 hears n2 n3 n4, n2 hears n1, n3 hears n1, n4 hears n1
  9200.000 ms  n4 marks n2 down
  9310.000 ms  n2 learns that n4 does not hear it
  9310.600 ms  n1 lives in epoch 2
  9320.600 ms  n2 lives in epoch 2
  9320.600 ms  n3 lives in epoch 2
  9320.600 ms  n4 lives in epoch 2
 11840.000 ms  n1 has read its data from the other owners
 11840.000 ms  n2 has read its data from the other owners
 12520.600 ms  n4 has read its data from the other owners
 12740.300 ms  n1 lives in epoch 3
 12750.300 ms  n2 lives in epoch 3
 12750.300 ms  n4 lives in epoch 3
 12820.000 ms  n3 lives in epoch 3
 14800.000 ms  n3 suspects n1, score 2.09
 14800.000 ms  n3 suspects n2, score 2.09
 14800.000 ms  n3 suspects n4, score 2.09
 15800.000 ms  n3 marks n1 down
 15800.000 ms  n3 marks n2 down
 15800.000 ms  n3 marks n4 down
lock4 belongs to n2, n1, n4
 17335.300 ms  n4 get lock4: ann (quorum, 2 of 3) after 65.000 ms
 17355.300 ms  n1 get lock4: ann (quorum, 2 of 3) after 20.000 ms
 17410.000 ms  n4 hears n2
 17420.000 ms  n2 hears n4
147375.300 ms  n1 get lock4: ann (quorum, 2 of 3) after 20.000 ms
147395.300 ms  n4 get lock4: ann (quorum, 2 of 3) after 20.000 ms
