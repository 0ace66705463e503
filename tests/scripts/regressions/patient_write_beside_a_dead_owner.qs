# A write at `all` waits for an owner that is down. It was sent to the others every 2 s meanwhile.
cluster nodes=3 n=3
tick 500ms
power_cut n3
put n1 k a level=all timeout=30min &
tick 10min
status n2
restart n3
tick 5s
---
     0.400 ms  all nodes hear each other
  2600.000 ms  n1 suspects n3, score 2.10
  2600.000 ms  n2 suspects n3, score 2.10
  3600.000 ms  n1 marks n3 down
  3600.000 ms  n2 marks n3 down
n2 runs, ready, epoch 1; sees n1 up, n3 down
n2 counts unchanged 1
600500.400 ms  n1 hears n3, n2 hears n3, n3 hears n1 n2
600545.550 ms  n1 put k a: done (all, 3 of 3) after 600045.550 ms
