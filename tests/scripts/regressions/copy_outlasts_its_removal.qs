# n3 stood in for n4, and then owns the key. A read error kept it from removing its copy, which
# brought the value back after the tombstone was gone.
cluster nodes=4 n=3 handoff=neighbour grace=10s seed=2
tick 2s
owners k0
crash n4
tick 5s
put n1 k0 old
tick 5s
disk n3 flaky=30
leave n4
tick 15s
disk n3 flaky=0
tick 20s
delete n1 k0 level=all
tick 60s
get n1 k0 level=all
crash n1
restart n1
tick 2s
crash n2
restart n2
tick 2s
crash n3
restart n3
tick 2s
get n1 k0 level=all
expect n3 holds k0 nothing
---
     0.400 ms  all nodes hear each other
k0 belongs to n2, n4, n1
  4100.000 ms  n1 suspects n4, score 2.10
  4100.000 ms  n2 suspects n4, score 2.10
  4100.000 ms  n3 suspects n4, score 2.10
  5100.000 ms  n1 marks n4 down
  5100.000 ms  n2 marks n4 down
  5100.000 ms  n3 marks n4 down
  7000.550 ms  n1 put k0 old: done (quorum, 2 of 3) after 0.550 ms
 17101.500 ms  n1 lives in epoch 2
 17101.700 ms  n2 lives in epoch 2
 17101.700 ms  n3 lives in epoch 2
 19600.800 ms  n1 has read its data from the other owners
 19600.800 ms  n2 has read its data from the other owners
 19601.250 ms  n3 has read its data from the other owners
 33701.100 ms  n1 lives in epoch 3
 33701.300 ms  n2 lives in epoch 3
 33701.300 ms  n3 lives in epoch 3
 47001.100 ms  n1 delete k0: done (all, 3 of 3) after 0.550 ms
107001.500 ms  n1 get k0: nothing (all, 3 of 3) after 0.400 ms
107001.900 ms  n1 hears n2 n3
107002.100 ms  n2 hears n1, n3 hears n1
109001.900 ms  n1 hears n2, n2 hears n1 n3
109002.100 ms  n3 hears n2
111001.900 ms  n1 hears n3, n2 hears n3, n3 hears n1 n2
113001.900 ms  n1 get k0: nothing (all, 3 of 3) after 0.400 ms
