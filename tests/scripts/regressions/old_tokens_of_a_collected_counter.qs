# Tokens from before a counter was collected must not delete a later increment: 3 is left.
cluster nodes=3 n=3 conflict=crdt conflict.type=pn_counter grace=5s
tick 1s
add n1 c 5
get n1 c as=a
add n1 c 5
get n1 c as=b
delete n1 c context=b
tick 60s
delete n1 c context=a
add n1 c 3 level=all
delete n1 c context=b
get n1 c level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 add c 5: done (quorum, 2 of 3) after 0.550 ms
  1000.950 ms  n1 get c: 5 (quorum, 2 of 3) after 0.400 ms
  1001.500 ms  n1 add c 5: done (quorum, 2 of 3) after 0.550 ms
  1001.900 ms  n1 get c: 10 (quorum, 2 of 3) after 0.400 ms
  1002.450 ms  n1 delete c: done (quorum, 2 of 3) after 0.550 ms
 61003.000 ms  n1 delete c: done (quorum, 2 of 3) after 0.550 ms
 61003.550 ms  n1 add c 3: done (all, 3 of 3) after 0.550 ms
 61004.100 ms  n1 delete c: done (quorum, 2 of 3) after 0.550 ms
 61004.500 ms  n1 get c: 3 (all, 3 of 3) after 0.400 ms
