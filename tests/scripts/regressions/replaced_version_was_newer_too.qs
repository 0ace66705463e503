# `first` has a timestamp from a fast clock. `third` replaces it on n2 while `second` is on its way.
# n2 must still say that it had a newer version.
cluster nodes=3 n=3
tick 1s
partition n1 n2 | n3
clock n1 offset=+400ms
tick 200ms
put n1 k first
heal
cut n1 -> n3
cut n3 -> n1
cut n2 -> n3
link n3 -> n2 delay="constant(20ms)"
put n3 k second &
tick 5ms
cut n2 -> n1
put n2 k third timeout=100ms &
tick 1ms
heal
cut n1 -> n3
tick 20ms
tick 10ms
crash n2
heal
tick 1s
get n1 k
get n3 k
expect n3 holds k second
---
     0.400 ms  all nodes hear each other
  1200.550 ms  n1 put k first: done (quorum, 2 of 3) after 0.550 ms
  1236.550 ms  n2 put k third: unknown after 31.000 ms: the connection to the coordinator is down
  1255.550 ms  n3 put k second: done (quorum, 2 of 3) after 55.000 ms
  2290.400 ms  n1 get k: second (quorum, 2 of 3) after 53.850 ms
  2290.800 ms  n3 get k: second (quorum, 2 of 3) after 0.400 ms
