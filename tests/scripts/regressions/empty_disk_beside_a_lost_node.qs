# n5 is lost, and so is the disk of n4. Once n5 has failed, n4 takes what the other owners have, and the
# change ends.
cluster nodes=5 n=3 heartbeat=1s gossip=1s judge=1s
tick 1s
put n1 k1 red
put n1 k2 red
put n1 k3 red
put n1 k4 red
crash n5
crash n4
restart n4 empty
leave n5
tick 11min
get n1 k1
get n1 k2
get n1 k3
get n1 k4
---
ok
