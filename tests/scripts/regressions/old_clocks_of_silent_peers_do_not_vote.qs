# What silent peers had shown before a freeze outvoted the one that was heard.
cluster nodes=4 max_clock_drift=500ms
crash n4
suspend n1
suspend n3
tick 5s
resume n3
tick 2s
put n3 k1 v155 retries=2
---
  3100.000 ms  n2 marks n1 down
  3100.000 ms  n2 marks n3 down
  3100.000 ms  n2 marks n4 down
  5000.000 ms  n3 hears n2
  5000.000 ms  n3 learns that n2 does not hear it
  5000.200 ms  n2 hears n3
  5000.400 ms  n3 hears n2
  7000.550 ms  n3 put k1 v155: done (quorum, 2 of 3) after 0.550 ms
