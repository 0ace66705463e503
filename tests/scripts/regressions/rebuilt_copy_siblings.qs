# The write at ONE reaches only the damaged copy's owner and n3. The copy was rebuilt without asking
# n3, and the eggs were gone.
cluster nodes=3 n=3 w=all r=one seed=3 conflict=vector_clock handoff=none
tick 10ms
put n1 cart milk level=all
cut n1 -> n2
put n1 cart eggs level=quorum
tick 200ms
heal
disk n1 rot
tick 5s
get n1 cart level=one
tick 5ms
tick 1s
put n1 cart bread level=all
get n1 cart level=all
expect n1 holds cart bread eggs milk
---
     0.400 ms  all nodes hear each other
    10.550 ms  n1 put cart milk: done (all, 3 of 3) after 0.550 ms
    11.100 ms  n1 put cart eggs: done (quorum, 2 of 3) after 0.550 ms
  5211.500 ms  n1 get cart: milk (one, 1 of 3) after 0.400 ms
  6216.900 ms  n1 put cart bread: unknown after 0.400 ms: too many replicas refused: 0 of 3 answered; n1: this replica cannot read its copy: disk of n1: corrupt at byte 189: expected an entry with its checksum, found another one
  7530.400 ms  n1 get cart: siblings milk and eggs and bread (all, 3 of 3) after 1313.500 ms
