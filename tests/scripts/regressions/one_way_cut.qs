# Packets from n1 to n4 are lost, but n1 still hears n4. So n1 considered n4 alive and chose it to
# issue the version of each write. Every write timed out until the cut ended. Now one of them does:
# an increment is never issued twice, but n4 is asked last from then on.
cluster nodes=5 n=3 seed=1 conflict=crdt conflict.type=pn_counter handoff=none
tick 10ms
owners color
cut n1 -> n4
add n1 color 1
add n1 color 1
tick 5s
expect n1 sees n4 deaf
expect n4 sees n1 down
add n1 color 1
heal
tick 1500ms
expect n1 sees n4 up
expect n4 sees n1 up
add n1 color 1
get n4 color
expect n4 holds color 3
---
     0.400 ms  all nodes hear each other
color belongs to n4, n2, n3
  2015.000 ms  n1 add color 1: unknown after 2005.000 ms: timed out: 0 of 2 replicas answered
  2015.950 ms  n1 add color 1: done (quorum, 2 of 3) after 0.950 ms
  2100.000 ms  n4 suspects n1, score 2.10
  3100.000 ms  n4 marks n1 down
  3200.200 ms  n1 learns that n4 does not hear it
  7016.900 ms  n1 add color 1: done (quorum, 2 of 3) after 0.950 ms
  7100.200 ms  n4 hears n1
  7100.400 ms  n1 hears n4
  8517.850 ms  n1 add color 1: done (quorum, 2 of 3) after 0.950 ms
  8518.250 ms  n4 get color: 3 (quorum, 2 of 3) after 0.400 ms
