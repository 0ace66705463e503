# The disk of n3 is full, so it cannot be repaired. The others try less and less often, and not at every
# moment for every key. Once there is space again, they have repaired it within a minute.
cluster nodes=3 n=3 seed=1
tick 500ms
disk n3 full
put n1 color red
put n1 shape round
put n1 taste sweet
put n1 size small
tick 10min
status n1
disk n3 free
crash n3
restart n3
tick 61s
expect n3 holds color red
expect n3 holds size small
---
     0.400 ms  all nodes hear each other
   500.550 ms  n1 put color red: done (quorum, 2 of 3) after 0.550 ms
   501.100 ms  n1 put shape round: done (quorum, 2 of 3) after 0.550 ms
   501.650 ms  n1 put taste sweet: done (quorum, 2 of 3) after 0.550 ms
   502.200 ms  n1 put size small: done (quorum, 2 of 3) after 0.550 ms
n1 runs, ready, epoch 1; sees n2 up, n3 up
n1 counts read repairs 84, repair merges 84, hints 4
600502.600 ms  n3 hears n1 n2
600502.800 ms  n1 hears n3, n2 hears n3
