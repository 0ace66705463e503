# Only n1 hears the last start of n5. It must still agree that n5 has failed, and remove it.
cluster nodes=5 n=3 remove_failed=30s heartbeat=1s gossip=1s stagger=on seed=2
tick 5s
crash n5
tick 6s
cut n5 -> n2
cut n5 -> n3
cut n5 -> n4
cut n1 -> n5
restart n5
tick 50ms
crash n5
heal
tick 60s
status n1
status n2
---
     0.400 ms  all nodes hear each other
  6600.000 ms  n1 suspects n5, score 2.03
  6600.000 ms  n2 suspects n5, score 2.03
  6600.000 ms  n3 suspects n5, score 2.03
  6600.000 ms  n4 suspects n5, score 2.03
  7600.000 ms  n1 marks n5 down
  7600.000 ms  n2 marks n5 down
  7600.000 ms  n3 marks n5 down
  7600.000 ms  n4 marks n5 down
 14100.000 ms  n1 marks n5 down
 37700.000 ms  n2 counts n5 as failed
 37700.000 ms  n3 counts n5 as failed
 37700.000 ms  n4 counts n5 as failed
 44100.000 ms  n1 counts n5 as failed
 45037.934 ms  n1 lives in epoch 2
 45038.134 ms  n2 lives in epoch 2
 45038.134 ms  n3 lives in epoch 2
 45038.134 ms  n4 lives in epoch 2
 47501.200 ms  n1 has read its data from the other owners
 47501.200 ms  n2 has read its data from the other owners
 47501.200 ms  n4 has read its data from the other owners
 47501.200 ms  n3 has read its data from the other owners
 48037.934 ms  n1 lives in epoch 3
 48038.134 ms  n2 lives in epoch 3
 48038.134 ms  n3 lives in epoch 3
 48038.134 ms  n4 lives in epoch 3
n1 runs, ready, epoch 3; sees n2 up, n3 up, n4 up
n1 counts late answers 4
n2 runs, ready, epoch 3; sees n1 up, n3 up, n4 up
