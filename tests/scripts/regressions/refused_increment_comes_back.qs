# The same with a number: "not done", and yet it counts.
# Attempts are short, so n3 begins anew and does not send its Accept again.
cluster nodes=5 n=3 seed=1 linearizable=lock/ write_timeout=50ms
tick 10ms
owners lock/a
put n1 lock/a word
link n1 -> n2 delay=constant(3ms)
link n3 -> n2 delay=constant(3ms)
put n1 lock/a 5 &
tick 300us
cut n1 -> n5
cut n1 -> n2
tick 300us
crash n1
add n3 lock/a 1 timeout=2s &
tick 300us
cut n3 -> n5
cut n3 -> n2
tick 700us
heal
cut n3 -> n4
settle
heal
crash n2
get n3 lock/a
---
     0.400 ms  all nodes hear each other
lock/a belongs to n4, n5, n2
    11.100 ms  n1 put lock/a word: done (quorum, 2 of 3) after 1.100 ms
    11.700 ms  n1 put lock/a 5: unknown after 0.600 ms: the connection to the coordinator is down
    71.700 ms  n3 add lock/a 1: not done after 60.000 ms: not a valid change for this key: only a value that is a number can be incremented
    72.700 ms  settled
   236.100 ms  n3 get lock/a: word (quorum, 2 of 3) after 163.400 ms
