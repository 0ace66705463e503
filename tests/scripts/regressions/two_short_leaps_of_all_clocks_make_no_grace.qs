# All clocks are a day ahead twice, each time for less than a grace. The value stays.
cluster nodes=3 n=3 grace=10s
tick 5s
put n1 k v ttl=720min
tick 5s
clock n1 offset=+1440min
clock n2 offset=+1440min
clock n3 offset=+1440min
tick 3s
clock n1 offset=+0ms
clock n2 offset=+0ms
clock n3 offset=+0ms
tick 20s
get n1 k level=all
clock n1 offset=+1440min
clock n2 offset=+1440min
clock n3 offset=+1440min
tick 3s
clock n1 offset=+0ms
clock n2 offset=+0ms
clock n3 offset=+0ms
tick 15s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
  5000.550 ms  n1 put k v: done (quorum, 2 of 3) after 0.550 ms
 33000.950 ms  n1 get k: v (all, 3 of 3) after 0.400 ms
 51001.350 ms  n1 get k: v (all, 3 of 3) after 0.400 ms
