# n2 is a round trip of 40 ms from n1, and n3 one of 10 ms. Heartbeats measure that, so each quorum
# read takes 10 ms, whatever the order of its key's owners.
cluster nodes=3 n=3 hedge=100ms
link n1 -> n2 delay="constant(20ms)"
link n2 -> n1 delay="constant(20ms)"
link n1 -> n3 delay="constant(5ms)"
link n3 -> n1 delay="constant(5ms)"
tick 500ms
---
     0.400 ms  n2 hears n3, n3 hears n2
     5.200 ms  n1 hears n3, n3 hears n1
    20.200 ms  n1 hears n2, n2 hears n1

owners a
owners b
owners c
get n1 a
get n1 b
get n1 c
---
a belongs to n2, n3, n1
b belongs to n3, n1, n2
c belongs to n3, n2, n1
   510.000 ms  n1 get a: nothing (quorum, 2 of 3) after 10.000 ms
   520.000 ms  n1 get b: nothing (quorum, 2 of 3) after 10.000 ms
   530.000 ms  n1 get c: nothing (quorum, 2 of 3) after 10.000 ms

# Once the near replica has missed a hedge, reads go to the far one.
pause n3
get n1 a
get n1 b
---
   675.000 ms  n1 get a: nothing (quorum, 2 of 3) after 145.000 ms
   715.000 ms  n1 get b: nothing (quorum, 2 of 3) after 40.000 ms
