# A hypervisor freezes n1, and its monotonic clock with it. Afterwards its requests are served again.
cluster nodes=3 conflict=vector_clock
tick 1s
suspend n1
tick 5s
put n2 color red retries=2 as=red
resume n1
tick 2s
put n1 color blue context=red level=all
expect n3 holds color blue
---
     0.400 ms  all nodes hear each other
  3100.000 ms  n2 suspects n1, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  4100.000 ms  n2 marks n1 down
  4100.000 ms  n3 marks n1 down
  6000.550 ms  n2 put color red: done (quorum, 2 of 3) after 0.550 ms
  6000.550 ms  n1 learns that n2 does not hear it
  6000.550 ms  n1 learns that n3 does not hear it
  6100.750 ms  n2 hears n1, n3 hears n1
  6100.950 ms  n1 hears n2 n3
  8001.100 ms  n1 put color blue: done (all, 3 of 3) after 0.550 ms
