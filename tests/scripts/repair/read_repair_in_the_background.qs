# Without a blocking repair, a quorum read replies sooner, and the next one may go back.
cluster nodes=3 n=3 read_repair=background commit="constant(20ms)" hedge=10ms
tick 10ms
put n1 color red level=all
---
     0.400 ms  all nodes hear each other
    30.400 ms  n1 put color red: done (all, 3 of 3) after 20.400 ms

# A write reaches only n1, and fails.
cut n1 -> n2
cut n1 -> n3
put n1 color blue timeout=50ms
heal
---
    81.000 ms  n1 put color blue: unknown after 50.600 ms: timed out: 1 of 2 replicas answered

# n1 finds its own copy, and does not wait for the repair. Meanwhile n2 and n3 still agree on `red`.
get n1 color
cut n1 -> n3
get n3 color
heal
---
    81.400 ms  n1 get color: blue (quorum, 2 of 3) after 0.400 ms
    81.800 ms  n3 get color: red (quorum, 2 of 3) after 0.400 ms

# The repair arrives all the same.
get n1 color level=all
tick 30ms
expect replicas agree color
---
    82.200 ms  n1 get color: blue (all, 3 of 3) after 0.400 ms
