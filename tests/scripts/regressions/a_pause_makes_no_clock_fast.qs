# Batches that had waited through a pause made a right clock seem far ahead.
cluster nodes=4 n=3 heartbeat=1s uptime=60min
tick 5s
pause n3
tick 3s
crash n4
cut n1 -> n3
tick 20s
resume n3
tick 4s
put n3 k1 a
---
     0.400 ms  all nodes hear each other
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n2 suspects n3, score 2.10
  7100.000 ms  n4 suspects n3, score 2.10
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n2 marks n3 down
 10100.000 ms  n1 suspects n4, score 2.10
 10100.000 ms  n2 suspects n4, score 2.10
 11100.000 ms  n1 marks n4 down
 11100.000 ms  n2 marks n4 down
 28000.000 ms  n3 was paused for 22900 ms beyond its heartbeat and suspects nobody
 28000.000 ms  n3 learns that n2 does not hear it
 28000.200 ms  n1 hears n3, n2 hears n3
 28000.400 ms  n3 hears n2
 30000.000 ms  n3 suspects n1, score 2.00
 30000.000 ms  n3 suspects n4, score 2.00
 31000.000 ms  n3 marks n1 down
 31000.000 ms  n3 marks n4 down
 32000.200 ms  n1 learns that n3 does not hear it
 32000.550 ms  n3 put k1 a: done (quorum, 2 of 3) after 0.550 ms
