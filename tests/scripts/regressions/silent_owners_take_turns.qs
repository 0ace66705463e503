# Each owner in turn is slower than `hedge`, and the first one dies meanwhile. Once all were silent,
# the coordinator asked that one again and again, until the write timed out.
cluster nodes=5 conflict=vector_clock hedge=10ms read=constant(60ms)
tick 500ms
put n5 k1 milk &
crash n3
tick 600ms
expect n1 holds k1 milk
---
     0.400 ms  all nodes hear each other
   693.950 ms  n5 put k1 milk: done (quorum, 2 of 3) after 193.950 ms
