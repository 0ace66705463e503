# Both peers of n1 have missed a hedge. n2 has been heard since, so reads ask it and not the dead n3.
cluster nodes=3 n=3 hedge=10ms
tick 500ms
crash n3
disk n2 slow=15ms
get n1 a level=all timeout=40ms
disk n2 slow=0ms
---

get n1 a
tick 5ms
get n1 b
tick 5ms
get n1 c
---
