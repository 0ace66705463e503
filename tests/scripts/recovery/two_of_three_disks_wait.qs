# n3 misses a write, and then the other two lose their disks. They do not vote, so the lock is not
# granted twice, until the operator admits them at 12 s and acknowledges the loss at 24 s.
cluster nodes=3 n=3 linearizable=lock/ found=never consent=12s
tick 1s
crash n3
atomic n1 lock/a put ann if=absent
crash n1
crash n2
tick 1s
restart n3
restart n1 empty
restart n2 empty
tick 8s
atomic n3 lock/a put bob if=absent
status n1
---
     0.400 ms  all nodes hear each other
  1001.500 ms  n1 atomic lock/a put ann if=absent: applied (quorum, 2 of 3) after 1.500 ms
  2001.900 ms  all nodes hear each other
 10002.300 ms  n3 atomic lock/a put bob if=absent: not done after 0.800 ms: too many replicas refused: 1 of 2 answered; n1: this replica has an empty disk and reads its data from the others, which must run
n1 runs, not ready, epoch 1; sees n2 up, n3 up
n1 counts refused for the storage 1
n1 waits for an operator to admit it

# The disks are admitted and filled. Other keys are served again, but the lock is not.
tick 8s
put n3 color red
atomic n3 lock/a put bob if=absent
status n3
---
 12002.600 ms  n1 lives in epoch 2
 12002.800 ms  n2 lives in epoch 2
 12002.800 ms  n3 lives in epoch 2
 14602.600 ms  n2 lives in epoch 3
 14602.600 ms  n2 has read its data from the other owners
 14602.800 ms  n1 lives in epoch 3
 14602.800 ms  n3 lives in epoch 3
 14603.500 ms  n1 has read its data from the other owners
 14802.600 ms  n1 lives in epoch 4
 14802.800 ms  n2 lives in epoch 4
 14802.800 ms  n3 lives in epoch 4
 18002.850 ms  n3 put color red: done (quorum, 2 of 3) after 0.550 ms
 18002.850 ms  n3 atomic lock/a put bob if=absent: not done after 0.000 ms: acknowledged writes may have been lost with the data of n1, n2. Linearizable keys that may have gone back are refused until an operator runs `quorate cluster recover`
n3 runs, ready, epoch 4; sees n1 up, n2 up
n3 waits for late acknowledgements 1
n3 reports that acknowledged writes may have been lost with the data of n1, n2

tick 11s
atomic n3 lock/a put bob if=absent
expect n3 holds lock/a bob
---
 24002.600 ms  n3 lives in epoch 5
 24002.800 ms  n1 lives in epoch 5
 24002.800 ms  n2 lives in epoch 5
 26501.900 ms  n3 has read its data from the other owners
 26501.900 ms  n1 has read its data from the other owners
 26501.900 ms  n2 has read its data from the other owners
 26702.600 ms  n1 lives in epoch 6
 26702.800 ms  n2 lives in epoch 6
 26702.800 ms  n3 lives in epoch 6
 29004.350 ms  n3 atomic lock/a put bob if=absent: applied (quorum, 2 of 3) after 1.500 ms
