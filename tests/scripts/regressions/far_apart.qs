# Six increments of one key between far data centres. Coordinators gave up although they could tell
# what had become of theirs.
cluster nodes=5 n=3 seed=14 linearizable=k delay=wan write_timeout=10min
tick 1s
add n1 k 1 &
add n2 k 1 &
add n3 k 1 &
add n4 k 1 &
add n5 k 1 &
add n1 k 1 &
settle 300s
get n1 k
---
   150.391 ms  n2 hears n5
   150.464 ms  n5 hears n1
   150.472 ms  n2 hears n1
   150.477 ms  n4 hears n5
   150.478 ms  n5 hears n2
   150.490 ms  n4 hears n2
   150.493 ms  n3 hears n2
   150.496 ms  n3 hears n1 n5
   150.497 ms  n2 hears n4
   150.508 ms  n4 hears n3
   150.511 ms  n1 hears n4
   150.518 ms  n1 hears n2
   150.521 ms  n1 hears n3
   150.531 ms  n4 hears n1
   150.543 ms  n3 hears n4
   150.546 ms  n1 hears n5
   150.568 ms  n5 hears n3
   150.579 ms  n2 hears n3
   151.205 ms  n5 hears n4
  1464.012 ms  n4 add k 1: done (quorum, 2 of 3) after 464.012 ms
  1822.585 ms  n5 add k 1: done (quorum, 2 of 3) after 822.585 ms
  1989.394 ms  n2 add k 1: done (quorum, 2 of 3) after 989.394 ms
  2381.403 ms  n3 add k 1: done (quorum, 2 of 3) after 1381.403 ms
  3037.544 ms  n1 add k 1: done (quorum, 2 of 3) after 2037.544 ms
  3037.544 ms  n1 add k 1: done (quorum, 2 of 3) after 2037.544 ms
  3040.000 ms  settled
  3190.507 ms  n1 get k: 6 (quorum, 2 of 3) after 150.507 ms
