# The version of a delete holds after its tombstone is gone. That of the deleted value does not.
cluster linearizable=k read_timeout=2s grace=100ms
put n1 k red as=red
delete n1 k context=red as=deleted
tick 20s
put n2 k green context=red
put n2 k blue context=deleted ttl=1s
put n3 k black context=deleted
delete n3 k
put n1 k white context=deleted
---
     0.400 ms  all nodes hear each other
     1.500 ms  n1 put k red: done (quorum, 2 of 3) after 1.500 ms
     2.050 ms  n1 delete k: done (quorum, 2 of 3) after 0.550 ms
 20002.600 ms  n2 put k green: not done after 0.550 ms: the key has another version than the one that was given
 20003.700 ms  n2 put k blue: done (quorum, 2 of 3) after 1.100 ms
 20004.250 ms  n3 put k black: not done after 0.550 ms: the key has another version than the one that was given
 20005.350 ms  n3 delete k: done (quorum, 2 of 3) after 1.100 ms
 20005.900 ms  n1 put k white: not done after 0.550 ms: the key has another version than the one that was given
