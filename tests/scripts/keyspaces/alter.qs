# New defaults apply on every node from the next epoch on, whatever its file says.
cluster nodes=3 n=3 keyspace.1="s/ w=all" order.1="n1 1s alter s/ w=quorum ttl=5s"
tick 100ms
put n2 s/old stays
tick 2s
crash n3
put n2 s/new expires
restart n3
tick 6s
keyspaces n3
get n3 s/old
get n3 s/new
---
     0.400 ms  all nodes hear each other
   100.550 ms  n2 put s/old stays: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n1 lives in epoch 2
  1001.300 ms  n2 lives in epoch 2
  1001.300 ms  n3 lives in epoch 2
  2101.100 ms  n2 put s/new expires: done (quorum, 2 of 3) after 0.550 ms
  2101.500 ms  n3 hears n1 n2
  2101.700 ms  n1 hears n3, n2 hears n3
n3 has s/ w=quorum ttl=5s
  8101.500 ms  n3 get s/old: stays (quorum, 2 of 3) after 0.400 ms
  8101.900 ms  n3 get s/new: nothing (quorum, 2 of 3) after 0.400 ms
