# A request has timed out, n2 has missed a write, and n3 is slow. Gets must not wait for n3 for ever.
cluster nodes=3 n=3 linearizable=k heartbeat=1s
tick 6s
put n1 k 1
cut n1 -> n2
put n1 k 2
heal
tick 1s
partition n1 | n2 n3
get n1 kother
heal
tick 5s
disk n3 slow=20s
get n1 k
get n1 k
---
     0.400 ms  all nodes hear each other
  6001.100 ms  n1 put k 1: done (quorum, 2 of 3) after 1.100 ms
  6001.650 ms  n1 put k 2: done (quorum, 2 of 3) after 0.550 ms
  9100.000 ms  n1 suspects n2, score 2.10
  9100.000 ms  n1 suspects n3, score 2.10
  9100.000 ms  n2 suspects n1, score 2.10
  9100.000 ms  n3 suspects n1, score 2.10
 10100.000 ms  n1 marks n2 down
 10100.000 ms  n1 marks n3 down
 10100.000 ms  n2 marks n1 down
 10100.000 ms  n3 marks n1 down
 12005.000 ms  n1 get kother: not done after 5003.350 ms: timed out: 0 of 2 replicas answered
 13000.400 ms  n1 hears n2 n3, n2 hears n1, n3 hears n1
 17171.100 ms  n1 get k: 2 (quorum, 2 of 3) after 166.100 ms
 17171.500 ms  n1 get k: 2 (quorum, 2 of 3) after 0.400 ms
