# A read that repaired an owner counted as the first confirmation, but the repair was not synchronised.
cluster nodes=4 n=3 grace=60s sync=never handoff=none conflict=lww
tick 1s
put n4 a old level=all
tick 65s
partition n3 | n1 n2 n4
delete n4 a
tick 90s
heal
tick 1s
stored n3 a
tick 14s
stored n3 a
power_cut n3
tick 53000ms
restart n3
tick 200ms
stored n3 a
hold n1 -> n4
hold n1 -> n2
get n1 a &
tick 100ms
get n2 a level=all
tick 4500ms
stored n4 a
release n1 -> n4
release n1 -> n2
tick 5s
get n2 a level=all
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n4 put a old: done (all, 3 of 3) after 0.550 ms
 66001.100 ms  n4 delete a: done (quorum, 2 of 3) after 0.550 ms
 68100.000 ms  n1 suspects n3, score 2.10
 68100.000 ms  n2 suspects n3, score 2.10
 68100.000 ms  n3 suspects n1, score 2.10
 68100.000 ms  n3 suspects n2, score 2.10
 68100.000 ms  n3 suspects n4, score 2.10
 68100.000 ms  n4 suspects n3, score 2.10
 69100.000 ms  n1 marks n3 down
 69100.000 ms  n2 marks n3 down
 69100.000 ms  n3 marks n1 down
 69100.000 ms  n3 marks n2 down
 69100.000 ms  n3 marks n4 down
 69100.000 ms  n4 marks n3 down
156100.400 ms  n1 hears n3, n2 hears n3, n3 hears n1 n2 n4, n4 hears n3
n3 holds a: old (n4 at 1000.000 ms); record 148f
n3 holds a: a tombstone (n4 at 66000.550 ms); record 98f3
173100.000 ms  n1 suspects n3, score 2.10
173100.000 ms  n2 suspects n3, score 2.10
173100.000 ms  n4 suspects n3, score 2.10
174100.000 ms  n1 marks n3 down
174100.000 ms  n2 marks n3 down
174100.000 ms  n4 marks n3 down
224001.500 ms  n3 hears n1 n2 n4
224001.700 ms  n1 hears n3, n2 hears n3, n4 hears n3
n3 holds a: old (n4 at 1000.000 ms); record 148f
224302.050 ms  n2 get a: nothing (all, 3 of 3) after 0.950 ms
226300.000 ms  n2 suspects n1, score 2.10
226300.000 ms  n4 suspects n1, score 2.10
227300.000 ms  n2 marks n1 down
227300.000 ms  n4 marks n1 down
227400.200 ms  n1 learns that n2 does not hear it
227400.200 ms  n1 learns that n4 does not hear it
n4 holds a: a tombstone (n4 at 66000.550 ms); record 98f3
228802.050 ms  n2 hears n1, n4 hears n1
228802.250 ms  n1 hears n4 n2
228802.650 ms  n1 get a: nothing (quorum, 2 of 3) after 4601.550 ms
233802.450 ms  n2 get a: nothing (all, 3 of 3) after 0.400 ms
