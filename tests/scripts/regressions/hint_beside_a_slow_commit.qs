# n3 misses a write. Its hint is scanned for before it is on the disk, and must be found later.
cluster nodes=3 n=3 commit="constant(120ms)"
tick 3s
cut n1 -> n3
put n1 k v
heal
tick 10s
expect n3 holds k v
---
     0.400 ms  all nodes hear each other
  3120.400 ms  n1 put k v: done (quorum, 2 of 3) after 120.400 ms
