# A is read and replaced by B, while its coordinator hears nothing. Its next attempt must not put it
# above B.
cluster nodes=3 n=3
tick 1s
cut n2 -> n1
cut n3 -> n1
put n1 k A timeout=5s &
tick 10ms
get n2 k as=a
put n2 k B context=a
get n3 k
heal
tick 5s
get n2 k level=all
expect n2 holds k B
---
     0.400 ms  all nodes hear each other
  1065.400 ms  n2 get k: A (quorum, 2 of 3) after 55.400 ms
  1065.950 ms  n2 put k B: done (quorum, 2 of 3) after 0.550 ms
  1120.400 ms  n3 get k: B (quorum, 2 of 3) after 54.450 ms
  3005.400 ms  n1 put k A: unknown after 2005.400 ms: too many replicas refused: 2 of 2 answered; an owner has a newer version, which may have replaced this write
  6120.800 ms  n2 get k: B (all, 3 of 3) after 0.400 ms
