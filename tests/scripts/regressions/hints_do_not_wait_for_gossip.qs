# Gossip is rare. n3 must still get the write that it has missed within seconds.
cluster nodes=3 n=3 gossip=60s
tick 3s
cut n1 -> n3
put n1 k v
heal
tick 10s
expect n3 holds k v
---
     0.400 ms  all nodes hear each other
  3000.550 ms  n1 put k v: done (quorum, 2 of 3) after 0.550 ms
