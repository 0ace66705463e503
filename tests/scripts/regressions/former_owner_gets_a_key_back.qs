# n3 gives k0 away and gains it again within one write. Its old count must not come back.
cluster nodes=4 members=3 n=3 conflict=crdt conflict.type=pn_counter heartbeat=1s gossip=1s
tick 3s
add n1 k2 1 level=all
add n1 k0 100 level=all
join n4
tick 2050ms
pause n3
partition n3 | n1 n2 n4
tick 20s
delete n1 k0 level=all
tick 200min
stored n2 k0
resume n3
tick 150ms
heal
add n3 k0 1 &
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 100ms
leave n4
tick 20s
get n1 k0 level=all
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  3000.550 ms  n1 add k2 1: done (all, 3 of 3) after 0.550 ms
  3001.100 ms  n1 add k0 100: done (all, 3 of 3) after 0.550 ms
  3002.200 ms  n1 lives in epoch 2
  3002.400 ms  n2 lives in epoch 2
  3002.400 ms  n3 lives in epoch 2
  3002.600 ms  n4 hears n1 n2 n3
  3002.800 ms  n1 hears n4, n2 hears n4, n3 hears n4
  5003.850 ms  n4 has read its data from the other owners
  7001.100 ms  n1 lives in epoch 3
  7001.300 ms  n2 lives in epoch 3
  7001.300 ms  n4 lives in epoch 3
  7002.200 ms  n4 suspects n3, score 2.00
  7100.000 ms  n1 suspects n3, score 2.10
  7100.000 ms  n2 suspects n3, score 2.10
  8002.200 ms  n4 marks n3 down
  8100.000 ms  n1 marks n3 down
  8100.000 ms  n2 marks n3 down
 25052.050 ms  n1 delete k0: done (all, 3 of 3) after 0.950 ms
608100.000 ms  n1 counts n3 as failed
608100.000 ms  n2 counts n3 as failed
608102.200 ms  n4 counts n3 as failed
n2 holds k0: nothing
12025052.050 ms  n3 was paused for 12019952 ms beyond its heartbeat and suspects nobody
12026000.200 ms  n3 learns that n1 does not hear it
12026000.200 ms  n3 learns that n2 does not hear it
12026002.400 ms  n3 learns that n4 does not hear it
12026052.250 ms  n1 hears n3, n2 hears n3, n4 hears n3
12026052.450 ms  n3 lives in epoch 3
12026052.450 ms  n3 hears n1 n2 n4
12026203.150 ms  n1 lives in epoch 4
12026203.350 ms  n2 lives in epoch 4
12026203.350 ms  n3 lives in epoch 4
12026203.350 ms  n4 lives in epoch 4
12026515.000 ms  n3 add k0 1: unknown after 1312.950 ms: too many replicas refused: 0 of 2 answered; the owner that took it may have given the key away meanwhile
12028653.250 ms  n3 has read its data from the other owners
12028653.650 ms  n2 has read its data from the other owners
12028653.900 ms  n1 has read its data from the other owners
12029001.100 ms  n1 lives in epoch 5
12029001.300 ms  n2 lives in epoch 5
12029001.300 ms  n3 lives in epoch 5
12029002.600 ms  n4 lives in epoch 5
12030102.200 ms  n4 suspects n3, score 2.05
12031002.200 ms  n4 suspects n1, score 2.00
12031002.200 ms  n4 suspects n2, score 2.00
12031102.200 ms  n4 marks n3 down
12032002.200 ms  n4 marks n1 down
12032002.200 ms  n4 marks n2 down
12046602.450 ms  n1 get k0: nothing (all, 3 of 3) after 0.400 ms
