# Each owner in turn is slower than `hedge`, and the first one dies meanwhile. Once all were silent,
# the coordinator asked that one again and again, until the write timed out.
cluster nodes=5 conflict=vector_clock hedge=10ms delay=constant(30ms)
tick 500ms
put n5 k1 milk &
crash n3
tick 600ms
expect n1 holds k1 milk
---
    60.000 ms  all nodes hear each other
   774.150 ms  n5 put k1 milk: done (quorum, 2 of 3) after 274.150 ms
