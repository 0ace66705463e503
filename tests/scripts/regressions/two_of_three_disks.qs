# Two of three disks are lost while the third node is cut off. Both began with nothing after a
# second. Now they wait for it.
cluster nodes=3 n=3
tick 2s
put n1 g red level=all
partition n1 n2 | n3
power_cut n1
power_cut n2
restart n1 empty
restart n2 empty
tick 1500ms
heal
tick 4s
get n1 g
---
     0.400 ms  all nodes hear each other
  2000.550 ms  n1 put g red: done (all, 3 of 3) after 0.550 ms
  2000.950 ms  n1 hears n2, n2 hears n1
  3000.550 ms  n1 marks n3 down
  3000.550 ms  n2 marks n3 down
  3600.400 ms  n3 hears n1 n2
  3600.600 ms  n1 hears n3, n2 hears n3
  4001.900 ms  n1 has read its data from the other owners
  4001.900 ms  n2 has read its data from the other owners
  7500.950 ms  n1 get g: red (quorum, 2 of 3) after 0.400 ms
