# An emptied founder is cut off, hears no member, and founds a second cluster. Once the first one
# calls it, it takes no more requests, and the two never mix.
cluster nodes=3 members=1 n=1 found=auto
join n2
tick 5s
join n3
tick 5s
resize 3
tick 5s
put n2 k first
tick 10ms
partition n1 | n2 n3
crash n1
restart n1 empty
tick 10s
put n1 k second
heal
tick 5s
get n1 k
get n2 k
expect n1 holds k second
expect n2 holds k first
expect n3 holds k first
---
     0.300 ms  n1 lives in epoch 2
     0.700 ms  n2 hears n1
     0.900 ms  n1 hears n2
  2000.700 ms  n2 has read its data from the other owners
  2200.300 ms  n1 lives in epoch 3
  2200.500 ms  n2 lives in epoch 3
  5001.100 ms  n1 lives in epoch 4
  5001.300 ms  n2 lives in epoch 4
  5001.500 ms  n3 hears n1 n2
  5001.700 ms  n1 hears n3, n2 hears n3
  7001.900 ms  n3 has read its data from the other owners
  7201.100 ms  n1 lives in epoch 5
  7201.300 ms  n2 lives in epoch 5
  7201.300 ms  n3 lives in epoch 5
 10001.100 ms  n1 lives in epoch 6
 10001.300 ms  n2 lives in epoch 6
 10001.300 ms  n3 lives in epoch 6
 12402.100 ms  n1 has read its data from the other owners
 12402.100 ms  n2 has read its data from the other owners
 12501.000 ms  n3 has read its data from the other owners
 12701.100 ms  n1 lives in epoch 7
 12701.300 ms  n2 lives in epoch 7
 12701.300 ms  n3 lives in epoch 7
 15000.550 ms  n2 put k first: done (quorum, 2 of 3) after 0.550 ms
 17000.300 ms  n2 suspects n1, score 2.00
 17001.100 ms  n3 suspects n1, score 2.00
 18000.300 ms  n2 marks n1 down
 18001.100 ms  n3 marks n1 down
 20010.550 ms  n1 has read its data from the other owners
 25010.700 ms  n1 put k second: done (quorum, 2 of 3) after 0.150 ms
 30010.700 ms  n1 get k: not done after 0.000 ms: nodes of a later epoch have called this one as their member, and it does not know them; its log names them (`refused a link`). If they are of another cluster, stop them, remove the file `outdated` from the data folder, and restart this node. If it has lost its disk and founded a second cluster, move its data folder away, which keeps any writes that it has taken since, and start it again
 30011.100 ms  n2 get k: first (quorum, 2 of 3) after 0.400 ms
