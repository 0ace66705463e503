# A busy key takes writes without being loaded. A rebuild took it for untouched, and replaced them.
cluster nodes=5 n=3 read_timeout=5s write_timeout=2s
tick 1s
owners k1
put n4 k1 old level=all
disk n2 slow=150ms
put n5 k1 v0 &
tick 160ms
disk n2 flaky=100
get n4 k1 level=all &
put n5 k1 v1 &
tick 100ms
put n5 k1 v2 &
tick 100ms
put n5 k1 v3 &
tick 100ms
put n5 k1 v4 &
tick 100ms
put n5 k1 v5 &
tick 100ms
put n5 k1 v6 &
tick 100ms
put n5 k1 v7 &
tick 100ms
put n5 k1 v8 &
tick 100ms
put n5 k1 v9 &
tick 100ms
put n5 k1 v10 &
tick 100ms
put n5 k1 v11 &
tick 100ms
put n5 k1 v12 &
tick 100ms
put n5 k1 v13 &
tick 100ms
put n5 k1 v14 &
tick 100ms
put n5 k1 v15 &
tick 100ms
put n5 k1 v16 &
tick 100ms
put n5 k1 v17 &
tick 100ms
put n5 k1 v18 &
tick 100ms
put n5 k1 v19 &
tick 100ms
put n5 k1 v20 &
tick 100ms
put n5 k1 v21 &
tick 100ms
hold n3 -> n4
put n5 k1 v22 &
tick 100ms
cut n5 -> n3
put n5 k1 new
tick 400ms
stored n2 k1
release n3 -> n4
tick 400ms
disk n2 flaky=0
disk n2 slow=0ms
stored n1 k1
stored n2 k1
stored n3 k1
get n2 k1
get n3 k1
---
     0.400 ms  all nodes hear each other
k1 belongs to n3, n1, n2
  1000.550 ms  n4 put k1 old: done (all, 3 of 3) after 0.550 ms
  1001.100 ms  n5 put k1 v0: done (quorum, 2 of 3) after 0.550 ms
  1161.100 ms  n5 put k1 v1: done (quorum, 2 of 3) after 0.550 ms
  1261.100 ms  n5 put k1 v2: done (quorum, 2 of 3) after 0.550 ms
  1361.100 ms  n5 put k1 v3: done (quorum, 2 of 3) after 0.550 ms
  1461.100 ms  n5 put k1 v4: done (quorum, 2 of 3) after 0.550 ms
  1561.100 ms  n5 put k1 v5: done (quorum, 2 of 3) after 0.550 ms
  1661.100 ms  n5 put k1 v6: done (quorum, 2 of 3) after 0.550 ms
  1761.100 ms  n5 put k1 v7: done (quorum, 2 of 3) after 0.550 ms
  1861.100 ms  n5 put k1 v8: done (quorum, 2 of 3) after 0.550 ms
  1961.100 ms  n5 put k1 v9: done (quorum, 2 of 3) after 0.550 ms
  2061.100 ms  n5 put k1 v10: done (quorum, 2 of 3) after 0.550 ms
  2161.100 ms  n5 put k1 v11: done (quorum, 2 of 3) after 0.550 ms
  2261.100 ms  n5 put k1 v12: done (quorum, 2 of 3) after 0.550 ms
  2361.100 ms  n5 put k1 v13: done (quorum, 2 of 3) after 0.550 ms
  2461.100 ms  n5 put k1 v14: done (quorum, 2 of 3) after 0.550 ms
  2561.100 ms  n5 put k1 v15: done (quorum, 2 of 3) after 0.550 ms
  2661.100 ms  n5 put k1 v16: done (quorum, 2 of 3) after 0.550 ms
  2761.100 ms  n5 put k1 v17: done (quorum, 2 of 3) after 0.550 ms
  2861.100 ms  n5 put k1 v18: done (quorum, 2 of 3) after 0.550 ms
  2961.100 ms  n5 put k1 v19: done (quorum, 2 of 3) after 0.550 ms
  3061.100 ms  n5 put k1 v20: done (quorum, 2 of 3) after 0.550 ms
  3161.100 ms  n5 put k1 v21: done (quorum, 2 of 3) after 0.550 ms
  3261.100 ms  n5 put k1 v22: done (quorum, 2 of 3) after 0.550 ms
  3553.350 ms  n5 put k1 new: done (quorum, 2 of 3) after 192.800 ms
n2 holds k1: new (n5 at 3360.550 ms); record cd4d
n1 holds k1: new (n5 at 3360.550 ms); record cd4d
n2 holds k1: new (n5 at 3360.550 ms); record cd4d
n3 holds k1: v22 (n5 at 3260.550 ms); record 9a25
  4354.300 ms  n2 get k1: new (quorum, 2 of 3) after 0.950 ms
  4354.700 ms  n3 get k1: new (quorum, 2 of 3) after 0.400 ms
