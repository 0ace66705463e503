# One of two data centres is lost. A partial scan returns the other keys at its level, and the
# linearizable ones as unconfirmed. A minority cannot even show that they have no further keys.
cluster nodes=6 locations=east:3,west:3 n=east:3,west:3 r=local_quorum w=local_quorum linearizable=lock/
tick 300ms
put n1 a 1
put n1 lock/held ann level=quorum
put n1 lock/expired bob level=quorum ttl=1s
crash n4
crash n5
crash n6
tick 10s
---
     0.400 ms  all nodes hear each other
   300.550 ms  n1 put a 1: done (local_quorum) after 0.550 ms
   301.650 ms  n1 put lock/held ann: done (quorum, 4 of 6) after 1.100 ms
   302.750 ms  n1 put lock/expired bob: done (quorum, 4 of 6) after 1.100 ms
  2400.000 ms  n1 suspects n4, score 2.10
  2400.000 ms  n1 suspects n5, score 2.10
  2400.000 ms  n1 suspects n6, score 2.10
  2400.000 ms  n2 suspects n4, score 2.10
  2400.000 ms  n2 suspects n5, score 2.10
  2400.000 ms  n2 suspects n6, score 2.10
  2400.000 ms  n3 suspects n4, score 2.10
  2400.000 ms  n3 suspects n5, score 2.10
  2400.000 ms  n3 suspects n6, score 2.10
  3400.000 ms  n1 marks n4 down
  3400.000 ms  n1 marks n5 down
  3400.000 ms  n1 marks n6 down
  3400.000 ms  n2 marks n4 down
  3400.000 ms  n2 marks n5 down
  3400.000 ms  n2 marks n6 down
  3400.000 ms  n3 marks n4 down
  3400.000 ms  n3 marks n5 down
  3400.000 ms  n3 marks n6 down

scan n1 detail=records
scan n1 detail=records partial=on
scan n1 partial=on
scan n1 prefix=a partial=on
---
 10302.750 ms  n1 scan limit=100 detail=records: not done after 0.000 ms: too few live replicas: 4 needed, 3 alive
 10303.150 ms  n1 scan limit=100 detail=records partial=on: lock/held, lock/expired, a, [unconfirmed if linearizable: tokens 0x0000000000000000 to 0xffffffffffffffff: too few live replicas: 4 needed, 3 alive], end (local_quorum) after 0.400 ms
 10303.550 ms  n1 scan limit=100 detail=values partial=on: lock/held=ann, a=1, [unconfirmed if linearizable: tokens 0x0000000000000000 to 0xffffffffffffffff: too few live replicas: 4 needed, 3 alive], end (local_quorum) after 0.400 ms
 10303.950 ms  n1 scan prefix=a limit=100 detail=values partial=on: a=1, end (local_quorum) after 0.400 ms

# At a level that cannot be met, all keys are unconfirmed.
scan n1 partial=on level=quorum
---
 10304.350 ms  n1 scan limit=100 detail=values partial=on: lock/held=ann, a=1, [unconfirmed: tokens 0x0000000000000000 to 0xffffffffffffffff: too few live replicas: 4 needed, 3 alive], end (quorum, 4 of 6) after 0.400 ms
