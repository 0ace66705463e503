# With `read_repair=none`, a read returns the newest copy and leaves the stale one alone.
cluster nodes=3 n=3 read_repair=none handoff=none
tick 10ms
put n1 color red level=all
cut n1 -> n3
put n1 color blue
heal
---
     0.400 ms  all nodes hear each other
    10.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
    11.100 ms  n1 put color blue: done (quorum, 2 of 3) after 0.550 ms

get n3 color level=all
tick 10ms
expect n3 holds color red
---
    11.500 ms  n3 get color: blue (all, 3 of 3) after 0.400 ms

# A delete repairs what it reads, like all other writes.
delete n3 color level=all
expect replicas agree color
---
    22.050 ms  n3 delete color: done (all, 3 of 3) after 0.550 ms
