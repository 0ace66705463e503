# With W = all, two copies that could not be read for a while were replaced by the third. That had
# missed a write of level quorum.
cluster nodes=3 w=all seed=1
tick 300ms
put n1 color red
disk n3 flaky=100
put n1 color blue level=quorum
tick 50ms
disk n1 flaky=100
disk n2 flaky=100
disk n3 flaky=0
get n3 color
tick 6s
disk n1 flaky=0
disk n2 flaky=0
get n1 color level=all
---
     0.400 ms  all nodes hear each other
   300.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
   301.100 ms  n1 put color blue: done (quorum, 2 of 3) after 0.550 ms
   351.900 ms  n3 get color: not done after 0.800 ms: too many replicas refused: 1 of 2 answered; n1: this replica cannot read its copy: input/output error
  6352.850 ms  n1 get color: blue (all, 3 of 3) after 0.950 ms
