# n1 returns on an image from before a lock was taken, which n2 has missed. Only n3 knows that, and
# it has restarted and is slow to speak. n1 waits for it, and then reads its data again.

cluster nodes=3 linearizable=lock/
tick 1s
put n1 color red level=all
disk n1 snapshot
crash n2
tick 5s
atomic n3 lock/a put ann if=absent
tick 3s
crash n1
crash n3
tick 1s
restart n2
restart n3
tick 2050ms
hold n3 -> n1
restart n1 image
tick 10ms
atomic n1 lock/a put bob if=absent &
tick 500ms
release n3 -> n1
tick 5s
get n1 lock/a
expect n1 holds lock/a ann
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n1 put color red: done (all, 3 of 3) after 0.550 ms
  3100.000 ms  n1 suspects n2, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  4100.000 ms  n1 marks n2 down
  4100.000 ms  n3 marks n2 down
  6002.050 ms  n3 atomic lock/a put ann if=absent: applied (quorum, 2 of 3) after 1.500 ms
 10002.450 ms  n2 hears n3, n3 hears n2
 11002.050 ms  n2 marks n1 down
 11002.050 ms  n3 marks n1 down
 12052.450 ms  n1 hears n2
 12052.650 ms  n2 hears n1
 12152.250 ms  n3 learns that n1 does not hear it
 12562.050 ms  n1 finds that its disk has gone back
 12562.050 ms  n1 hears n3
 12562.050 ms  n1 atomic lock/a put bob if=absent: not done after 500.000 ms: too many replicas refused: 1 of 2 answered; n1: this replica has an empty disk and reads its data from the others, which must run
 12562.250 ms  n3 hears n1
 14603.500 ms  n1 has read its data from the other owners
 17576.100 ms  n1 get lock/a: ann (quorum, 2 of 3) after 14.050 ms
