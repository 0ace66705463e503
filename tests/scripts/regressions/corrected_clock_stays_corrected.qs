# The clock of n1 was 35 s ahead. That must not count again when the right time comes near.
cluster nodes=3 n=3
tick 29s
clock n1 offset=+35s
tick 2s
clock n1 offset=+0s
tick 23s
put n2 lease alice ttl=9s level=all
get n1 lease
tick 1500ms
get n1 lease
get n2 lease
---
     0.400 ms  all nodes hear each other
 29000.400 ms  n2 ignores n1, whose clock is 34999 ms ahead
 29000.400 ms  n3 ignores n1, whose clock is 34999 ms ahead
 31000.200 ms  n2 ignores n1, whose clock is 34999 ms ahead
 31000.200 ms  n3 ignores n1, whose clock is 34999 ms ahead
 31100.000 ms  n1 suspects n2, score 2.10
 31100.000 ms  n1 suspects n3, score 2.10
 31100.000 ms  n2 suspects n1, score 2.10
 31100.000 ms  n3 suspects n1, score 2.10
 31100.200 ms  n2 hears n1, n3 hears n1
 31200.200 ms  n1 hears n2 n3
 54000.550 ms  n2 put lease alice: done (all, 3 of 3) after 0.550 ms
 54000.950 ms  n1 get lease: alice (quorum, 2 of 3) after 0.400 ms
 55501.350 ms  n1 get lease: alice (quorum, 2 of 3) after 0.400 ms
 55501.750 ms  n2 get lease: alice (quorum, 2 of 3) after 0.400 ms
