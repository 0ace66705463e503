# Two replicas are damaged at different keys. Each lists up to its damage, so a quorum is left.
cluster nodes=3 n=3 seed=121
tick 300ms
put n1 color red level=all
put n1 shape round level=all
put n1 size small level=all
disk n1 rot
disk n2 rot
stored n1 color
stored n1 shape
stored n1 size
stored n2 color
stored n2 shape
stored n2 size
scan n1
---
     0.400 ms  all nodes hear each other
   300.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
   301.100 ms  n1 put shape round: done (all, 3 of 3) after 0.550 ms
   301.650 ms  n1 put size small: done (all, 3 of 3) after 0.550 ms
n1 holds color: a damaged record: disk of n1: corrupt at byte 59: expected an entry with its checksum, found another one
n1 holds shape: round (n1 at 300.550 ms); record 378b
n1 holds size: small (n1 at 301.100 ms); record 0749
n2 holds color: red (n1 at 300.000 ms); record 2445
n2 holds shape: a damaged record: disk of n2: corrupt at byte 196: expected an entry with its checksum, found another one
n2 holds size: small (n1 at 301.100 ms); record 0749
   302.850 ms  n1 scan limit=100 detail=values: color=red, size=small, shape=round, end (quorum, 2 of 3) after 1.200 ms

# Without the others, a partial scan finds the end of the damage, and goes on from there.
crash n2
crash n3
tick 10s
scan n1 level=one
scan n1 level=one partial=on
---
  2400.000 ms  n1 suspects n2, score 2.10
  2400.000 ms  n1 suspects n3, score 2.10
  3400.000 ms  n1 marks n2 down
  3400.000 ms  n1 marks n3 down
 10302.850 ms  n1 scan limit=100 detail=values: not done after 0.000 ms: too many replicas refused: 0 of 1 answered; n1: storage: disk of n1: corrupt at byte 59: expected an entry with its checksum, found another one
 10302.850 ms  n1 scan limit=100 detail=values partial=on: [missing: tokens 0x0000000000000000 to 0x0c37b10495d47aa9: n1: storage: disk of n1: corrupt at byte 59: expected an entry with its checksum, found another one], more (one, 1 of 3) after 0.000 ms
 10302.850 ms  n1 scan limit=100 detail=values partial=on: size=small, shape=round, end (one, 1 of 3) after 0.000 ms
