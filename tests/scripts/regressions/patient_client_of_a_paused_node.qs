# A paused coordinator gives a patient client its whole timeout when it is resumed.
cluster nodes=5 read_timeout=2s
pause n3
put n3 k1 v67 timeout=5s &
resume n3
partition n1 n2 n4 n5 | n3
tick 3s
put n4 k1 v117
heal
tick 6500ms
get n1 k1 level=all
---
     0.400 ms  n1 hears n2 n4 n5, n2 hears n1 n4 n5, n4 hears n1 n2 n5, n5 hears n1 n2 n4
  3000.550 ms  n4 put k1 v117: done (quorum, 2 of 3) after 0.550 ms
  3100.000 ms  n1 marks n3 down
  3100.000 ms  n2 marks n3 down
  3100.000 ms  n3 marks n1 down
  3100.000 ms  n3 marks n2 down
  3100.000 ms  n3 marks n4 down
  3100.000 ms  n3 marks n5 down
  3100.000 ms  n4 marks n3 down
  3100.000 ms  n5 marks n3 down
  3100.200 ms  n1 hears n3, n2 hears n3, n3 hears n1 n2 n4 n5, n4 hears n3, n5 hears n3
  3105.400 ms  n3 put k1 v67: unknown after 3105.400 ms: too many replicas refused: 2 of 2 answered; an owner has a newer version, which may have replaced this write
  9500.950 ms  n1 get k1: v117 (all, 3 of 3) after 0.400 ms
