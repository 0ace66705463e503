# n4 has made promises for a linearizable key when it loses its disk. They still counted, and two
# clients held one lock.
cluster nodes=5 n=3 linearizable=lock/
tick 2s
put n1 lock/a free as=free
put n1 lock/a ann context=free &
tick 400us
cut n1 -> n4
cut n1 -> n5
tick 500us
heal
cut n3 -> n2
put n3 lock/a bob context=free &
tick 400us
heal
cut n3 -> n4
hold n3 -> n2
hold n3 -> n5
tick 500us
heal
power_cut n4
restart n4 empty
tick 2ms
get n2 lock/a
release n3 -> n2
release n3 -> n5
settle
get n2 lock/a
---
     0.400 ms  all nodes hear each other
  2001.100 ms  n1 put lock/a free: done (quorum, 2 of 3) after 1.100 ms
  2003.300 ms  n4 hears n1 n2 n3 n5
  2003.500 ms  n1 hears n4, n2 hears n4, n3 hears n4, n5 hears n4
  2021.100 ms  n2 get lock/a: ann (quorum, 2 of 3) after 16.200 ms
  2022.400 ms  n3 put lock/a bob: not done after 20.400 ms: the key has another version than the one that was given
  2075.550 ms  n1 put lock/a ann: done (quorum, 2 of 3) after 74.450 ms
  2081.100 ms  settled
  2081.900 ms  n2 get lock/a: ann (quorum, 2 of 3) after 0.800 ms
