# A restore merges, so the delete wins. A rollback is a new write that supersedes what it has read.
cluster nodes=3 n=3 conflict=vector_clock
tick 1s
put n1 color red
scan n1 prefix=color detail=records
delete n2 color
restore n1 color
get n3 color
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put color red: done (quorum, 2 of 3) after 0.550 ms
  1000.950 ms  n1 scan prefix=color limit=100 detail=records: color, end (quorum, 2 of 3) after 0.400 ms
  1001.900 ms  n2 delete color: done (quorum, 2 of 3) after 0.950 ms
  1002.300 ms  n1 restore color: done (quorum, 2 of 3) after 0.400 ms
  1002.700 ms  n3 get color: nothing (quorum, 2 of 3) after 0.400 ms

rollback n1 color
get n3 color
---
  1003.250 ms  n1 rollback color: done (quorum, 2 of 3) after 0.550 ms
  1003.650 ms  n3 get color: red (quorum, 2 of 3) after 0.400 ms
