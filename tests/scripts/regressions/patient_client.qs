# A client that waits for half an hour is cut off. When the network heals, later writes of the key
# must not wait for its next attempt for minutes.
cluster nodes=3 n=3 linearizable=k
tick 10ms
partition n1 | n2 n3
put n1 k a timeout=30min &
tick 10min
heal
tick 10s
put n1 k b
tick 2min
put n1 k c
---
     0.400 ms  all nodes hear each other
  2100.000 ms  n1 suspects n2, score 2.10
  2100.000 ms  n1 suspects n3, score 2.10
  2100.000 ms  n2 suspects n1, score 2.10
  2100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n1 marks n2 down
  3100.000 ms  n1 marks n3 down
  3100.000 ms  n2 marks n1 down
  3100.000 ms  n3 marks n1 down
600100.400 ms  n1 hears n2 n3, n2 hears n1, n3 hears n1
600681.100 ms  n1 put k a: done (quorum, 2 of 3) after 600671.100 ms
610010.550 ms  n1 put k b: done (quorum, 2 of 3) after 0.550 ms
730011.100 ms  n1 put k c: done (quorum, 2 of 3) after 0.550 ms
