# The put is attempted at two owners, and neither stores it. Taking back the second version also
# removed the value that the put would have replaced.
cluster nodes=5 n=3 seed=1 conflict=vector_clock
tick 10ms
put n1 color old level=all as=seen
disk n2 full
link n4 -> n1 delay=constant(60ms)
put n1 color new context=seen &
tick 50ms
partition n1 | n3 n4
tick 8ms
heal
settle
get n1 color
---
     0.400 ms  all nodes hear each other
    10.950 ms  n1 put color old: done (all, 3 of 3) after 0.950 ms
  2015.000 ms  n1 put color new: unknown after 2004.050 ms: timed out: 0 of 2 replicas answered
  2018.950 ms  settled
  2019.350 ms  n1 get color: old (quorum, 2 of 3) after 0.400 ms
