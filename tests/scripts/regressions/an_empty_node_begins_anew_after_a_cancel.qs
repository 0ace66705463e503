# The cancel is decided seconds later. Until n1 has read its data again, it may refuse.
cluster n=2 seed=2 members=2 hedge=10ms commit="uniform(1ms, 40ms)"
join n3
tick 300ms
cancel via=n1
tick 60ms
crash n1
tick 1s
restart n1 empty
tick 6500ms
get n1 k1 level=all
tick 2s
get n1 k1 level=all
get n2 k1 level=all
---
     0.400 ms  n1 hears n2, n2 hears n1
    83.467 ms  n1 lives in epoch 2
    83.667 ms  n2 lives in epoch 2
    83.867 ms  n3 hears n1 n2
    84.067 ms  n1 hears n3, n2 hears n3
  1360.400 ms  n1 lives in epoch 2
  1360.400 ms  n1 hears n2
  1360.600 ms  n2 hears n1
  1383.867 ms  n3 hears n1
  1384.067 ms  n1 hears n3
  3483.867 ms  n3 has read its data from the other owners
  3484.623 ms  n2 lives in epoch 3
  3484.823 ms  n1 lives in epoch 3
  3583.867 ms  n3 lives in epoch 3
  5483.467 ms  n3 suspects n1, score 2.02
  5483.467 ms  n3 suspects n2, score 2.08
  5700.600 ms  n1 has read its data from the other owners
  6483.467 ms  n3 marks n1 down
  6483.467 ms  n3 marks n2 down
  7860.400 ms  n1 get k1: nothing (all, 2 of 2) after 0.400 ms
  9860.800 ms  n1 get k1: nothing (all, 2 of 2) after 0.400 ms
  9861.200 ms  n2 get k1: nothing (all, 2 of 2) after 0.400 ms
