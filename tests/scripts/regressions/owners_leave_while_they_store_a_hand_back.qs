# The old owners are slow to store `new`. They stream nothing before they have it.
cluster nodes=9 n=3 sloppy=on
tick 1s
put n1 v old level=all
partition n5 n9 n2 | n1 n3 n4 n6 n7 n8
tick 5s
put n3 v new
tick 1s
heal
partition n5 n9 n2 | n1 n7 n8
tick 19s
heal
tick 199.55ms
disk n5 slow=2700ms
disk n9 slow=2700ms
disk n2 slow=2700ms
tick 1ms
disk n5 slow=0ms
disk n9 slow=0ms
disk n2 slow=0ms
cut n1 -> n5
cut n1 -> n9
cut n1 -> n2
cut n1 -> n3
cut n1 -> n4
cut n1 -> n6
cut n7 -> n5
cut n7 -> n9
cut n7 -> n2
cut n7 -> n3
cut n7 -> n4
cut n7 -> n6
cut n8 -> n5
cut n8 -> n9
cut n8 -> n2
cut n8 -> n3
cut n8 -> n4
cut n8 -> n6
cut n3 -> n1
cut n3 -> n7
cut n3 -> n8
leave n5 n9 n2 via=n3
tick 2800ms
heal
tick 30s
owners v
get n3 v level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put v old: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n1 suspects n9, score 2.10
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n2 suspects n6, score 2.10
  3100.000 ms  n2 suspects n7, score 2.10
  3100.000 ms  n2 suspects n8, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n3 suspects n5, score 2.10
  3100.000 ms  n3 suspects n9, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n4 suspects n5, score 2.10
  3100.000 ms  n4 suspects n9, score 2.10
  3100.000 ms  n5 suspects n1, score 2.10
  3100.000 ms  n5 suspects n3, score 2.10
  3100.000 ms  n5 suspects n4, score 2.10
  3100.000 ms  n5 suspects n6, score 2.10
  3100.000 ms  n5 suspects n7, score 2.10
  3100.000 ms  n5 suspects n8, score 2.10
  3100.000 ms  n6 suspects n2, score 2.10
  3100.000 ms  n6 suspects n5, score 2.10
  3100.000 ms  n6 suspects n9, score 2.10
  3100.000 ms  n7 suspects n2, score 2.10
  3100.000 ms  n7 suspects n5, score 2.10
  3100.000 ms  n7 suspects n9, score 2.10
  3100.000 ms  n8 suspects n2, score 2.10
  3100.000 ms  n8 suspects n5, score 2.10
  3100.000 ms  n8 suspects n9, score 2.10
  3100.000 ms  n9 suspects n1, score 2.10
  3100.000 ms  n9 suspects n3, score 2.10
  3100.000 ms  n9 suspects n4, score 2.10
  3100.000 ms  n9 suspects n6, score 2.10
  3100.000 ms  n9 suspects n7, score 2.10
  3100.000 ms  n9 suspects n8, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n1 marks n5 down
  4100.000 ms  n1 marks n9 down
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n2 marks n3 down
  4100.000 ms  n2 marks n4 down
  4100.000 ms  n2 marks n6 down
  4100.000 ms  n2 marks n7 down
  4100.000 ms  n2 marks n8 down
  4100.000 ms  n3 marks n2 down
  4100.000 ms  n3 marks n5 down
  4100.000 ms  n3 marks n9 down
  4100.000 ms  n4 marks n2 down
  4100.000 ms  n4 marks n5 down
  4100.000 ms  n4 marks n9 down
  4100.000 ms  n5 marks n1 down
  4100.000 ms  n5 marks n3 down
  4100.000 ms  n5 marks n4 down
  4100.000 ms  n5 marks n6 down
  4100.000 ms  n5 marks n7 down
  4100.000 ms  n5 marks n8 down
  4100.000 ms  n6 marks n2 down
  4100.000 ms  n6 marks n5 down
  4100.000 ms  n6 marks n9 down
  4100.000 ms  n7 marks n2 down
  4100.000 ms  n7 marks n5 down
  4100.000 ms  n7 marks n9 down
  4100.000 ms  n8 marks n2 down
  4100.000 ms  n8 marks n5 down
  4100.000 ms  n8 marks n9 down
  4100.000 ms  n9 marks n1 down
  4100.000 ms  n9 marks n3 down
  4100.000 ms  n9 marks n4 down
  4100.000 ms  n9 marks n6 down
  4100.000 ms  n9 marks n7 down
  4100.000 ms  n9 marks n8 down
  6001.100 ms  n3 put v new: done (quorum, 2 of 3) after 0.550 ms
  7100.400 ms  n2 hears n3 n4 n6, n3 hears n2 n5 n9, n4 hears n2 n5 n9, n5 hears n3 n4 n6, n6 hears n2 n5 n9, n9 hears n3 n4 n6
 26100.400 ms  n1 hears n2 n5 n9, n2 hears n1 n7 n8, n5 hears n1 n7 n8, n7 hears n2 n5 n9, n8 hears n2 n5 n9, n9 hears n1 n7 n8
 26202.750 ms  n3 lives in epoch 2
 26202.950 ms  n2 lives in epoch 2
 26202.950 ms  n4 lives in epoch 2
 26202.950 ms  n5 lives in epoch 2
 26202.950 ms  n6 lives in epoch 2
 26202.950 ms  n9 lives in epoch 2
 28300.000 ms  n1 suspects n3, score 2.10
 28300.000 ms  n2 suspects n1, score 2.10
 28300.000 ms  n2 suspects n7, score 2.10
 28300.000 ms  n2 suspects n8, score 2.10
 28300.000 ms  n3 suspects n1, score 2.10
 28300.000 ms  n3 suspects n7, score 2.10
 28300.000 ms  n3 suspects n8, score 2.10
 28300.000 ms  n4 suspects n1, score 2.10
 28300.000 ms  n4 suspects n7, score 2.10
 28300.000 ms  n4 suspects n8, score 2.10
 28300.000 ms  n5 suspects n1, score 2.10
 28300.000 ms  n5 suspects n7, score 2.10
 28300.000 ms  n5 suspects n8, score 2.10
 28300.000 ms  n6 suspects n1, score 2.10
 28300.000 ms  n6 suspects n7, score 2.10
 28300.000 ms  n6 suspects n8, score 2.10
 28300.000 ms  n7 suspects n3, score 2.10
 28300.000 ms  n8 suspects n3, score 2.10
 28300.000 ms  n9 suspects n1, score 2.10
 28300.000 ms  n9 suspects n7, score 2.10
 28300.000 ms  n9 suspects n8, score 2.10
 29100.200 ms  n1 hears n3, n2 hears n1 n7 n8, n3 hears n1 n7 n8, n4 hears n1 n7 n8, n5 hears n1 n7 n8, n6 hears n1 n7 n8, n7 hears n3, n8 hears n3, n9 hears n1 n7 n8
 29100.400 ms  n1 lives in epoch 2
 29100.400 ms  n7 lives in epoch 2
 29100.400 ms  n8 lives in epoch 2
 31601.200 ms  n1 has read its data from the other owners
 31603.200 ms  n7 has read its data from the other owners
 31603.200 ms  n8 has read its data from the other owners
 31700.400 ms  n3 has read its data from the other owners
 31700.400 ms  n4 has read its data from the other owners
 31700.400 ms  n6 has read its data from the other owners
 31901.100 ms  n1 lives in epoch 3
 31901.300 ms  n3 lives in epoch 3
 31901.300 ms  n4 lives in epoch 3
 31901.300 ms  n6 lives in epoch 3
 31901.300 ms  n7 lives in epoch 3
 31901.300 ms  n8 lives in epoch 3
 32000.400 ms  n2 lives in epoch 3
 32000.400 ms  n5 lives in epoch 3
 32000.400 ms  n9 lives in epoch 3
 34000.000 ms  n2 suspects n1, score 2.10
 34000.000 ms  n2 suspects n3, score 2.10
 34000.000 ms  n2 suspects n4, score 2.10
 34000.000 ms  n2 suspects n6, score 2.10
 34000.000 ms  n2 suspects n7, score 2.10
 34000.000 ms  n2 suspects n8, score 2.10
 34000.000 ms  n5 suspects n1, score 2.10
 34000.000 ms  n5 suspects n3, score 2.10
 34000.000 ms  n5 suspects n4, score 2.10
 34000.000 ms  n5 suspects n6, score 2.10
 34000.000 ms  n5 suspects n7, score 2.10
 34000.000 ms  n5 suspects n8, score 2.10
 34000.000 ms  n9 suspects n1, score 2.10
 34000.000 ms  n9 suspects n3, score 2.10
 34000.000 ms  n9 suspects n4, score 2.10
 34000.000 ms  n9 suspects n6, score 2.10
 34000.000 ms  n9 suspects n7, score 2.10
 34000.000 ms  n9 suspects n8, score 2.10
 35000.000 ms  n2 marks n1 down
 35000.000 ms  n2 marks n3 down
 35000.000 ms  n2 marks n4 down
 35000.000 ms  n2 marks n6 down
 35000.000 ms  n2 marks n7 down
 35000.000 ms  n2 marks n8 down
 35000.000 ms  n5 marks n1 down
 35000.000 ms  n5 marks n3 down
 35000.000 ms  n5 marks n4 down
 35000.000 ms  n5 marks n6 down
 35000.000 ms  n5 marks n7 down
 35000.000 ms  n5 marks n8 down
 35000.000 ms  n9 marks n1 down
 35000.000 ms  n9 marks n3 down
 35000.000 ms  n9 marks n4 down
 35000.000 ms  n9 marks n6 down
 35000.000 ms  n9 marks n7 down
 35000.000 ms  n9 marks n8 down
v belongs to n4, n3, n6
 59002.050 ms  n3 get v: new (all, 3 of 3) after 0.400 ms
