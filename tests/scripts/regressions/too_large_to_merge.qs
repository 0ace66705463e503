# Four shares of a record do not fit in one. A node that joined skipped the key, and it could not be deleted.
cluster nodes=4 members=3 n=3 conflict=vector_clock record_bytes=900 repair=merkle repair.interval_ms=500
tick 2s
partition n1 | n2 | n3
put n2 k bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb level=one
put n3 k cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc level=one
heal
cut n1 -> n3
cut n2 -> n1
disk n1 slow=20ms
put n1 k aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa &
tick 25ms
power_cut n1
disk n1 slow=0ms
partition n1 | n2 | n3
restart n1
tick 2s
put n1 k dddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddd level=one
heal
tick 60s
stored n3 k
join n4
tick 30s
status n4
delete n1 k level=all
tick 30s
status n4
expect n4 holds k nothing
expect replicas agree k
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  2000.150 ms  n2 put k bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb: done (one, 1 of 3) after 0.150 ms
  2000.300 ms  n3 put k cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc: done (one, 1 of 3) after 0.150 ms
  2025.300 ms  n1 put k aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa: unknown after 25.000 ms: the connection to the coordinator is down
  3025.300 ms  n1 marks n2 down
  3025.300 ms  n1 marks n3 down
  4025.450 ms  n1 put k dddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddd: done (one, 1 of 3) after 0.150 ms
  4100.000 ms  n2 suspects n1, score 2.10
  4100.000 ms  n2 suspects n3, score 2.10
  4100.000 ms  n3 suspects n1, score 2.10
  4100.000 ms  n3 suspects n2, score 2.10
  4100.200 ms  n2 hears n3, n3 hears n2
  4100.400 ms  n2 hears n1, n3 hears n1
  4100.600 ms  n1 hears n2 n3
n3 holds k: cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc (n3 at 2000.150 ms + 1); record 281b
 64026.550 ms  n1 lives in epoch 2
 64026.750 ms  n2 lives in epoch 2
 64026.750 ms  n3 lives in epoch 2
 64026.950 ms  n4 hears n1 n2 n3
 64027.150 ms  n1 hears n4, n2 hears n4, n3 hears n4
 66029.250 ms  n4 finds k too large
 71101.050 ms  n4 finds k too large
 76126.350 ms  n4 finds k too large
 81127.400 ms  n4 finds k too large
 86201.050 ms  n4 finds k too large
 91226.350 ms  n4 finds k too large
n4 runs, not ready, epoch 2; sees n1 up, n2 up, n3 up
n4 counts refused by the resolver 12
 94026.800 ms  n1 delete k: done (all, 3 of 3) after 1.350 ms
 96226.950 ms  n4 has read its data from the other owners
 96426.400 ms  n1 lives in epoch 3
 96426.600 ms  n2 lives in epoch 3
 96426.600 ms  n3 lives in epoch 3
 96426.600 ms  n4 lives in epoch 3
n4 runs, ready, epoch 3; sees n1 up, n2 up, n3 up
n4 counts comparisons of records 55, refused by the resolver 13
