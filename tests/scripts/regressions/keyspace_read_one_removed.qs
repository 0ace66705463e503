# R + W > N in a keyspace. A node that is cut off stays a member, so its reads stay fresh.
cluster nodes=4 n=3 remove_failed=6s
tick 300ms
keyspace n1 cfg/ r=one w=all
tick 2s
owners cfg/a
put n1 cfg/a old
partition n1 n2 n3 | n4
tick 60s
put n1 cfg/a new
get n4 cfg/a
---
     0.400 ms  all nodes hear each other
   301.100 ms  n1 lives in epoch 2
   301.300 ms  n2 lives in epoch 2
   301.300 ms  n3 lives in epoch 2
   301.300 ms  n4 lives in epoch 2
   303.400 ms  n1 lives in epoch 3
   303.600 ms  n2 lives in epoch 3
   303.600 ms  n3 lives in epoch 3
   303.600 ms  n4 lives in epoch 3
cfg/a belongs to n4, n2, n3
  2300.550 ms  n1 put cfg/a old: done (all, 3 of 3) after 0.550 ms
  4400.000 ms  n1 suspects n4, score 2.10
  4400.000 ms  n2 suspects n4, score 2.10
  4400.000 ms  n3 suspects n4, score 2.10
  4400.000 ms  n4 suspects n1, score 2.10
  4400.000 ms  n4 suspects n2, score 2.10
  4400.000 ms  n4 suspects n3, score 2.10
  5400.000 ms  n1 marks n4 down
  5400.000 ms  n2 marks n4 down
  5400.000 ms  n3 marks n4 down
  5400.000 ms  n4 marks n1 down
  5400.000 ms  n4 marks n2 down
  5400.000 ms  n4 marks n3 down
 11400.000 ms  n4 counts n1 as failed
 11400.000 ms  n4 counts n2 as failed
 11400.000 ms  n4 counts n3 as failed
 11500.000 ms  n1 counts n4 as failed
 11500.000 ms  n2 counts n4 as failed
 11500.000 ms  n3 counts n4 as failed
 62300.550 ms  n1 put cfg/a new: not done after 0.000 ms: too few live replicas: 3 needed, 2 alive
 62300.550 ms  n4 get cfg/a: old (one, 1 of 3) after 0.000 ms
