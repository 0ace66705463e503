# Stand-ins hold a delete. One owner returns with a disk that fails every read.
cluster nodes=5 n=3 sloppy=on
tick 1s
put n1 apple old level=all
partition n2 n3 n5 | n1 n4
tick 5s
delete n1 apple
disk n2 flaky=100
heal
tick 30s
get n3 apple
crash n2
tick 30s
get n3 apple
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put apple old: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n4, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n3, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n5 suspects n1, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n3 marks n1 down
  4100.000 ms  n3 marks n4 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n3 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n5 marks n1 down
  4100.000 ms  n5 marks n4 down
  6001.100 ms  n1 delete apple: done (quorum, 2 of 3) after 0.550 ms
  6100.400 ms  n1 hears n2 n3 n5, n2 hears n1 n4, n3 hears n1 n4, n4 hears n2 n3 n5, n5 hears n1 n4
 36001.900 ms  n3 get apple: nothing (quorum, 2 of 3) after 0.800 ms
 38100.000 ms  n1 suspects n2, score 2.10
 38100.000 ms  n3 suspects n2, score 2.10
 38100.000 ms  n4 suspects n2, score 2.10
 38100.000 ms  n5 suspects n2, score 2.10
 39100.000 ms  n1 marks n2 down
 39100.000 ms  n3 marks n2 down
 39100.000 ms  n4 marks n2 down
 39100.000 ms  n5 marks n2 down
 66002.300 ms  n3 get apple: nothing (quorum, 2 of 3) after 0.400 ms
