# Both peers of n1 have missed a hedge. n2 has been heard since, so reads ask it and not the dead n3.
cluster nodes=3 n=3 hedge=10ms
tick 500ms
crash n3
disk n2 slow=15ms
get n1 a level=all timeout=40ms
disk n2 slow=0ms
---
     0.400 ms  all nodes hear each other
   541.000 ms  n1 get a: not done after 41.000 ms: timed out: 2 of 3 replicas answered

get n1 a
tick 5ms
get n1 b
tick 5ms
get n1 c
---
   541.400 ms  n1 get a: nothing (quorum, 2 of 3) after 0.400 ms
   546.800 ms  n1 get b: nothing (quorum, 2 of 3) after 0.400 ms
   552.200 ms  n1 get c: nothing (quorum, 2 of 3) after 0.400 ms
