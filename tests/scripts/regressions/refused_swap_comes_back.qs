# A compare-and-set that was certainly not done must not take effect later.
# Attempts are short, so n3 begins anew and does not send its Accept again.
cluster nodes=5 n=3 seed=1 linearizable=lock/ write_timeout=50ms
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
tick 500us
# Its reads find no majority, so it proposes.
cut n3 -> n2
put n3 lock/a eve context=free timeout=2s &
tick 162400us
cut n3 -> n5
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
expect n4 holds lock/a eve
crash n2
get n3 lock/a
get n3 lock/a
---
     0.400 ms  all nodes hear each other
lock/a belongs to n4, n5, n2
    10.400 ms  n1 get lock/a: nothing (quorum, 2 of 3) after 0.400 ms
    11.500 ms  n1 put lock/a ann: done (quorum, 2 of 3) after 1.100 ms
    12.100 ms  n1 delete lock/a: unknown after 0.600 ms: the connection to the coordinator is down
n4 holds lock/a: a tombstone (n1 at 12.050 ms); record bbcc
n5 holds lock/a: ann (n1 at 10.950 ms); record a0af
n2 holds lock/a: ann (n1 at 10.950 ms); record 9cd3
   236.700 ms  n3 put lock/a eve: not done after 224.100 ms: the key has another version than the one that was given
   245.700 ms  settled
n4 holds lock/a: eve (n3 at 175.550 ms); record 0c21
n5 holds lock/a: ann (n1 at 10.950 ms); record 1436
n2 holds lock/a: ann (n1 at 10.950 ms); record 1436
   411.100 ms  n3 get lock/a: ann (quorum, 2 of 3) after 165.400 ms
   411.500 ms  n3 get lock/a: ann (quorum, 2 of 3) after 0.400 ms
