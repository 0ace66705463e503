# A compare-and-set that was certainly not done must not take effect later.
cluster nodes=5 n=3 seed=1 linearizable=lock/
tick 10ms
owners lock/a
get n1 lock/a as=free
put n1 lock/a ann
link n1 -> n2 delay=constant(3ms)
link n3 -> n2 delay=constant(3ms)
delete n1 lock/a &
tick 300us
cut n1 -> n5
cut n1 -> n2
tick 300us
crash n1
put n3 lock/a eve context=free &
tick 300us
cut n3 -> n5
cut n3 -> n2
tick 700us
stored n4 lock/a
stored n5 lock/a
stored n2 lock/a
heal
cut n3 -> n4
settle
heal
stored n4 lock/a
stored n5 lock/a
stored n2 lock/a
crash n2
get n3 lock/a
get n3 lock/a
---
     0.400 ms  all nodes hear each other
lock/a belongs to n4, n5, n2
    10.400 ms  n1 get lock/a: nothing (quorum, 2 of 3) after 0.400 ms
    11.500 ms  n1 put lock/a ann: done (quorum, 2 of 3) after 1.100 ms
    12.100 ms  n1 delete lock/a: unknown after 0.600 ms: the connection to the coordinator is down
    12.500 ms  n3 put lock/a eve: not done after 0.400 ms: the key has another version than the one that was given
n4 holds lock/a: a tombstone (n1 at 12.050 ms); record 922b
n5 holds lock/a: ann (n1 at 10.950 ms); record 3db1
n2 holds lock/a: ann (n1 at 10.950 ms); record 9831
    13.100 ms  settled
n4 holds lock/a: a tombstone (n1 at 12.050 ms); record 922b
n5 holds lock/a: ann (n1 at 10.950 ms); record 3db1
n2 holds lock/a: ann (n1 at 10.950 ms); record 9831
   376.100 ms  n3 get lock/a: nothing (quorum, 2 of 3) after 363.000 ms
   376.500 ms  n3 get lock/a: nothing (quorum, 2 of 3) after 0.400 ms
