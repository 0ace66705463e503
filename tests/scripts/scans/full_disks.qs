# Two disks are nearly full. A scan of records copies an expired lease, and so needs no write.
cluster nodes=3 linearizable=lock/ handoff=none
tick 300ms
put n1 a 1
put n1 lock/a 1 ttl=1s
disk n1 critical
disk n2 critical
tick 10s
scan n1 detail=records
stored n1 lock/a
---
     0.400 ms  all nodes hear each other
   300.550 ms  n1 put a 1: done (quorum, 2 of 3) after 0.550 ms
   301.650 ms  n1 put lock/a 1: done (quorum, 2 of 3) after 1.100 ms
 10302.050 ms  n1 scan limit=100 detail=records: a, lock/a, end (quorum, 2 of 3) after 0.400 ms
n1 holds lock/a: an expired value (n1 at 301.100 ms); record 77c5

# A scan of values must let it expire, which no majority can store. A partial one omits it.
scan n1
scan n1 partial=on
---
 10303.250 ms  n1 scan limit=100 detail=values: a=1, more (quorum, 2 of 3) after 1.200 ms
 10304.450 ms  n1 scan limit=100 detail=values: not done after 1.200 ms: too many replicas refused: 0 of 2 answered; n2: its disk is nearly full (`limits.disk_reserve_mib`)
 10305.650 ms  n1 scan limit=100 detail=values partial=on: a=1, [unconfirmed: tokens 0xe8c7eb174c5f2f06 to 0xe8c7eb174c5f2f06: too many replicas refused: 0 of 2 answered; n2: its disk is nearly full (`limits.disk_reserve_mib`)], end (quorum, 2 of 3) after 1.200 ms
