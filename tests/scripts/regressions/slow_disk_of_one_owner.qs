# n4 owns the key, and its disk is slow. It took every write of its keys with it.
cluster nodes=5 n=3 seed=1 conflict=vector_clock handoff=none
tick 100ms
owners color
disk n4 slow=5s
put n1 color a as=a
tick 60s
put n1 color b context=a as=b
put n5 color c context=b
get n1 color
expect n2 holds color c
---
     0.400 ms  all nodes hear each other
color belongs to n4, n2, n3
   155.950 ms  n1 put color a: done (quorum, 2 of 3) after 55.950 ms
 60210.950 ms  n1 put color b: done (quorum, 2 of 3) after 55.000 ms
 60265.950 ms  n5 put color c: done (quorum, 2 of 3) after 55.000 ms
 60266.350 ms  n1 get color: c (quorum, 2 of 3) after 0.400 ms
