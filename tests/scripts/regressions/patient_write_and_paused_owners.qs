# Owners that wake up refuse the first attempt of a write as too late. That must not end the write.
cluster nodes=3 n=3
tick 1s
pause n3
pause n2
put n1 k v timeout=60s &
tick 10s
resume n3
resume n2
tick 5s
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
 11000.000 ms  n3 was paused for 9900 ms beyond its heartbeat and suspects nobody
 11000.000 ms  n3 learns that n1 does not hear it
 11000.000 ms  n2 was paused for 9900 ms beyond its heartbeat and suspects nobody
 11000.000 ms  n2 learns that n1 does not hear it
 11000.200 ms  n1 hears n3 n2
 11000.400 ms  n2 hears n1, n3 hears n1
 11005.550 ms  n1 put k v: done (quorum, 2 of 3) after 10005.550 ms
