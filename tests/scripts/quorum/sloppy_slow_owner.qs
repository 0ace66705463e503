# Two stand-ins know nothing, and the read waits for the owner that is up.
cluster nodes=5 n=3 seed=1 sloppy=on fanout=all
put n1 apple red level=all
crash n2
crash n5
tick 5s
get n1 apple
get n3 apple
---
     0.400 ms  all nodes hear each other
     0.950 ms  n1 put apple red: done (all, 3 of 3) after 0.950 ms
  2100.000 ms  n1 suspects n2, score 2.10
  2100.000 ms  n1 suspects n5, score 2.10
  2100.000 ms  n3 suspects n2, score 2.10
  2100.000 ms  n3 suspects n5, score 2.10
  2100.000 ms  n4 suspects n2, score 2.10
  2100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n1 marks n2 down
  3100.000 ms  n1 marks n5 down
  3100.000 ms  n3 marks n2 down
  3100.000 ms  n3 marks n5 down
  3100.000 ms  n4 marks n2 down
  3100.000 ms  n4 marks n5 down
  5001.350 ms  n1 get apple: red (quorum, 2 of 3) after 0.400 ms
  5001.750 ms  n3 get apple: red (quorum, 2 of 3) after 0.400 ms
