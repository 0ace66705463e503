# The clock of n3 is 9 s ahead, which is allowed, and then n3 dies. When the others forget its lead,
# their time must not go back.
cluster nodes=3 n=3
tick 1s
clock n3 offset=+9s
tick 1s
put n1 session alice ttl=56s
crash n3
tick 57s
get n1 session
tick 2s
get n1 session
tick 3s
get n1 session
---
     0.400 ms  all nodes hear each other
  2000.550 ms  n1 put session alice: done (quorum, 2 of 3) after 0.550 ms
  4100.000 ms  n1 suspects n3, score 2.10
  4100.000 ms  n2 suspects n3, score 2.10
  5100.000 ms  n1 marks n3 down
  5100.000 ms  n2 marks n3 down
 59000.950 ms  n1 get session: nothing (quorum, 2 of 3) after 0.400 ms
 61001.350 ms  n1 get session: nothing (quorum, 2 of 3) after 0.400 ms
 64001.750 ms  n1 get session: nothing (quorum, 2 of 3) after 0.400 ms
