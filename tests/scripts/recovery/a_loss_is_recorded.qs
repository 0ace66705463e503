# Two of five nodes lose their disks. The other three admit them, and a possible loss is recorded.
# Only linearizable keys with both among their owners are refused. A backup still reads them.
cluster nodes=5 n=3 linearizable=k consent=10s
tick 1s
owners k1
owners k2
put n4 k1 one
put n4 k2 two
crash n1
crash n2
tick 1s
restart n1 empty
restart n2 empty
tick 5s
get n4 k1
get n4 k2
scan n4 prefix=k
scan n4 prefix=k detail=records
scan n4 prefix=k partial=on
status n4
---
     0.400 ms  all nodes hear each other
k1 belongs to n3, n1, n2
k2 belongs to n2, n4, n5
  1001.100 ms  n4 put k1 one: done (quorum, 2 of 3) after 1.100 ms
  1002.200 ms  n4 put k2 two: done (quorum, 2 of 3) after 1.100 ms
  2002.600 ms  n1 hears n2 n3 n4 n5, n2 hears n1 n3 n4 n5
  2002.800 ms  n3 hears n1 n2, n4 hears n1 n2, n5 hears n1 n2
  4103.450 ms  n2 lives in epoch 2
  4103.450 ms  n2 has read its data from the other owners
  4103.650 ms  n1 lives in epoch 2
  4103.650 ms  n1 has read its data from the other owners
  4103.650 ms  n3 lives in epoch 2
  4103.650 ms  n4 lives in epoch 2
  4103.650 ms  n5 lives in epoch 2
  7002.200 ms  n4 get k1: not done after 0.000 ms: acknowledged writes may have been lost with the data of n1, n2. Linearizable keys that may have gone back are refused until an operator runs `quorate cluster recover`
  7003.000 ms  n4 get k2: two (quorum, 2 of 3) after 0.800 ms
  7003.000 ms  n4 scan prefix=k limit=100 detail=values: not done after 0.000 ms: acknowledged writes may have been lost with the data of n1, n2. Linearizable keys that may have gone back are refused until an operator runs `quorate cluster recover`
  7004.600 ms  n4 scan prefix=k limit=100 detail=records: k1, k2, end (quorum, 2 of 3) after 1.600 ms
  7005.800 ms  n4 scan prefix=k limit=100 detail=values partial=on: k1=one, k2=two, [unconfirmed if linearizable: tokens 0x0000000000000000 to 0x07ee86c281446bef: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0x416805fca4ca5e1c to 0x4285a5179ea5e84f: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0x429a28b194b931af to 0x4463e3aa8b3eeabd: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0x5a015eca70f5501e to 0x606aaafd72659ce4: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0x67f676ca2d52d196 to 0x6ca7f978e15828a6: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0x7dfdab76dcfb4721 to 0x892d6ae346d9f759: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0xc2a44b4f290981cb to 0xcccf6ae5672fb05e: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0xd05685c3bfe38bf9 to 0xd24119f490d89fb1: acknowledged writes may have been lost with the data of n1, n2], [unconfirmed if linearizable: tokens 0xfc14b413174c1518 to 0xffffffffffffffff: acknowledged writes may have been lost with the data of n1, n2], end (quorum, 2 of 3) after 1.200 ms
n4 runs, ready, epoch 2; sees n1 up, n2 up, n3 up, n5 up
n4 counts late answers 4, refused for another epoch 1, refused for a higher ballot 1
n4 reports that acknowledged writes may have been lost with the data of n1, n2

tick 7s
get n4 k1
status n4
---
 10001.100 ms  n5 lives in epoch 3
 10001.300 ms  n1 lives in epoch 3
 10001.300 ms  n2 lives in epoch 3
 10001.300 ms  n3 lives in epoch 3
 10001.300 ms  n4 lives in epoch 3
 12402.800 ms  n4 has read its data from the other owners
 12402.800 ms  n5 has read its data from the other owners
 12403.250 ms  n3 has read its data from the other owners
 12602.600 ms  n1 has read its data from the other owners
 12602.600 ms  n2 has read its data from the other owners
 12803.300 ms  n1 lives in epoch 4
 12803.500 ms  n2 lives in epoch 4
 12803.500 ms  n3 lives in epoch 4
 12803.500 ms  n4 lives in epoch 4
 12803.500 ms  n5 lives in epoch 4
 14016.100 ms  n4 get k1: one (quorum, 2 of 3) after 10.300 ms
n4 runs, ready, epoch 4; sees n1 up, n2 up, n3 up, n5 up
n4 counts late answers 5, refused for another epoch 1, refused for a higher ballot 1
