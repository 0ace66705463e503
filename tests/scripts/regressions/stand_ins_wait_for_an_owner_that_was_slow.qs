# Only one owner is up, 30 ms away, and it has been slow once. The stand-ins have missed a delete.
# They answer alone only while the owner is silent.
cluster nodes=5 n=3 sloppy=on
tick 1s
crash n5
crash n1
tick 5s
put n4 k secret
tick 1s
partition n4 | n2 n3
tick 5s
delete n4 k level=one
heal
tick 30s
network delay="constant(15ms)"
tick 2s
get n2 k
pause n4
get n2 k &
tick 100ms
resume n4
tick 4s
get n2 k
tick 4s
get n2 k
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n5, score 2.10
  3100.000 ms  n4 suspects n1, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n5 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n5 down
  4100.000 ms  n4 marks n1 down
  4100.000 ms  n4 marks n5 down
  6000.550 ms  n4 put k secret: done (quorum, 2 of 3) after 0.550 ms
  9100.000 ms  n2 suspects n4, score 2.10
  9100.000 ms  n3 suspects n4, score 2.10
  9100.000 ms  n4 suspects n2, score 2.10
  9100.000 ms  n4 suspects n3, score 2.10
 10100.000 ms  n2 marks n4 down
 10100.000 ms  n3 marks n4 down
 10100.000 ms  n4 marks n2 down
 10100.000 ms  n4 marks n3 down
 12000.700 ms  n4 delete k: done (one, 1 of 3) after 0.150 ms
 12100.400 ms  n2 hears n4, n3 hears n4, n4 hears n2 n3
 44030.700 ms  n2 get k: nothing (quorum, 2 of 3) after 30.000 ms
 44125.000 ms  n2 get k: secret (quorum, 2 of 3) after 94.300 ms
 48160.700 ms  n2 get k: nothing (quorum, 2 of 3) after 30.000 ms
 52190.700 ms  n2 get k: nothing (quorum, 2 of 3) after 30.000 ms
