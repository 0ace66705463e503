# A damaged copy is replaced by what the others hold. One of them was cut off, so 5 visits were
# missing. n1 went on counting under its old actor, and peers took its total for an old one.
cluster nodes=5 n=5 conflict=crdt conflict.type=pn_counter handoff=none seed=10
tick 10ms
add n1 visits 10 level=all
partition n1 n5 | n2 n3 n4
add n1 visits 5 level=two
heal
partition n1 n2 n3 n4 | n5
tick 6s
disk n1 rot
get n1 visits
tick 5ms
add n1 visits 3
heal
tick 1s
get n1 visits level=all
expect n1 holds visits 18
---
     0.400 ms  all nodes hear each other
    10.550 ms  n1 add visits 10: done (all, 5 of 5) after 0.550 ms
    11.100 ms  n1 add visits 5: done (two, 2 of 5) after 0.550 ms
  2100.000 ms  n1 suspects n5, score 2.10
  2100.000 ms  n2 suspects n5, score 2.10
  2100.000 ms  n3 suspects n5, score 2.10
  2100.000 ms  n4 suspects n5, score 2.10
  2100.000 ms  n5 suspects n1, score 2.10
  2100.000 ms  n5 suspects n2, score 2.10
  2100.000 ms  n5 suspects n3, score 2.10
  2100.000 ms  n5 suspects n4, score 2.10
  3100.000 ms  n1 marks n5 down
  3100.000 ms  n2 marks n5 down
  3100.000 ms  n3 marks n5 down
  3100.000 ms  n4 marks n5 down
  3100.000 ms  n5 marks n1 down
  3100.000 ms  n5 marks n2 down
  3100.000 ms  n5 marks n3 down
  3100.000 ms  n5 marks n4 down
  6011.500 ms  n1 get visits: 10 (quorum, 3 of 5) after 0.400 ms
  6017.450 ms  n1 add visits 3: done (quorum, 3 of 5) after 0.950 ms
  6100.400 ms  n1 hears n5, n2 hears n5, n3 hears n5, n4 hears n5, n5 hears n1 n2 n3 n4
  9615.400 ms  n1 get visits: 18 (all, 5 of 5) after 2597.950 ms
