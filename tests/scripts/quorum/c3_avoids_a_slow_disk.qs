# Under `c3`, one slow answer turns reads away from a replica, even from the coordinator's own.
cluster nodes=3 n=3 selection=c3
tick 500ms
disk n1 slow=20ms
---
     0.400 ms  all nodes hear each other

get n1 a
get n1 a
get n1 a
---
   520.000 ms  n1 get a: nothing (quorum, 2 of 3) after 20.000 ms
   520.400 ms  n1 get a: nothing (quorum, 2 of 3) after 0.400 ms
   520.800 ms  n1 get a: nothing (quorum, 2 of 3) after 0.400 ms

# After a second without reads it gets another chance.
tick 1100ms
get n1 a
get n1 a
---
  1640.800 ms  n1 get a: nothing (quorum, 2 of 3) after 20.000 ms
  1641.200 ms  n1 get a: nothing (quorum, 2 of 3) after 0.400 ms
