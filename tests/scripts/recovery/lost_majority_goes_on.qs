# The lost nodes were only cut off. They are a majority, so they serve their clients and even begin
# a join. None of that reaches the survivor, and they are fenced when they meet it.
cluster nodes=4 members=3 n=3 order.1="n1 6s recover n2 n3"
tick 1s
put n1 color red level=all
partition n1 | n2 n3 n4
tick 12s
put n1 color green
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1000.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n3 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n3 marks n1 down
  6000.300 ms  n1 lives in epoch 2
  6000.300 ms  n1 has read its data from the other owners
  6100.300 ms  n1 lives in epoch 3
 13000.700 ms  n1 put color green: done (quorum, 1 of 1) after 0.150 ms

join n4 via=n2
tick 8s
put n2 color blue
---
 13001.800 ms  n2 lives in epoch 2
 13002.000 ms  n3 lives in epoch 2
 14100.000 ms  n2 marks n4 down
 14100.000 ms  n3 marks n4 down
 21001.250 ms  n2 put color blue: done (quorum, 1 of 1) after 0.550 ms

heal
tick 5s
put n2 color black
get n1 color
expect n1 holds color green
---
 23200.000 ms  n2 suspects n3, score 2.10
 23200.000 ms  n3 suspects n2, score 2.10
 24200.000 ms  n2 marks n3 down
 24200.000 ms  n3 marks n2 down
 26001.250 ms  n2 put color black: not done after 0.000 ms: the cluster has recovered without this node, which is therefore fenced. Stop it; its folder is kept. To use the machine again, run `quorate cluster join` with another id
 26001.250 ms  n1 get color: green (quorum, 1 of 1) after 0.000 ms
