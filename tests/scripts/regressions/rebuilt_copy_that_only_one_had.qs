# Only the damaged disk may have held the value. A read of all copies must not wait for it for ever.
cluster nodes=3 n=3 seed=3
tick 10ms
partition n1 | n2 n3
put n1 color red level=one
heal
tick 1s
disk n1 rot
get n2 color level=all
expect replicas agree color
---
     0.400 ms  all nodes hear each other
    10.150 ms  n1 put color red: done (one, 1 of 3) after 0.150 ms
  1011.100 ms  n2 get color: red (all, 3 of 3) after 0.950 ms
