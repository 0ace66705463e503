# An emptied founder is cut off and founds anew. A write that is open when it learns of its cluster is not acknowledged.
cluster nodes=5 stagger=on write_timeout=300ms hedge=10ms commit=exponential(5ms) delay=lnkd_ssd partitioning=vnodes partitioning.per_node=1 locations=east:2,west:2,north:1 members=1 n=1 found=auto
join n2
tick 5s
join n3
tick 5s
join n4
tick 5s
join n5
tick 5s
resize east:2,north:1,west:2
tick 4s
partition n1 | n2 n3 n4 n5
crash n1
restart n1 empty
kill n1
restart n1
tick 1s
tick 2s
tick 2s
resize north:1,west:2
put n1 k1 v13 &
heal
tick 6500ms
---
    17.205 ms  n1 lives in epoch 2
    18.934 ms  n2 hears n1
    19.233 ms  n1 hears n2
   318.235 ms  n2 has read its data from the other owners
   431.083 ms  n1 lives in epoch 3
   432.314 ms  n2 lives in epoch 3
  5007.000 ms  n1 lives in epoch 4
  5007.246 ms  n2 lives in epoch 4
  5007.489 ms  n3 hears n1
  5007.565 ms  n3 hears n2
  5007.734 ms  n1 hears n3
  5007.817 ms  n2 hears n3
  5307.626 ms  n3 has read its data from the other owners
  5440.112 ms  n1 lives in epoch 5
  5440.348 ms  n2 lives in epoch 5
  5440.362 ms  n3 lives in epoch 5
 10025.899 ms  n1 lives in epoch 6
 10026.145 ms  n3 lives in epoch 6
 10026.167 ms  n2 lives in epoch 6
 10026.379 ms  n4 hears n1
 10026.383 ms  n1 hears n4
 10093.162 ms  n3 hears n4
 10093.441 ms  n4 hears n3
 10096.061 ms  n2 hears n4
 10096.302 ms  n4 hears n2
 10326.446 ms  n4 has read its data from the other owners
 10535.494 ms  n1 lives in epoch 7
 10535.739 ms  n4 lives in epoch 7
 10535.753 ms  n2 lives in epoch 7
 10535.757 ms  n3 lives in epoch 7
 15009.283 ms  n1 lives in epoch 8
 15009.521 ms  n3 lives in epoch 8
 15009.563 ms  n2 lives in epoch 8
 15009.645 ms  n4 lives in epoch 8
 15009.809 ms  n5 hears n1
 15010.634 ms  n1 hears n5
 15012.143 ms  n5 hears n3
 15012.442 ms  n3 hears n5
 15061.089 ms  n4 hears n5
 15061.332 ms  n5 hears n4
 15096.033 ms  n2 hears n5
 15096.299 ms  n5 hears n2
 15309.864 ms  n5 has read its data from the other owners
 15434.852 ms  n1 lives in epoch 9
 15435.105 ms  n5 lives in epoch 9
 15435.107 ms  n4 lives in epoch 9
 15435.193 ms  n2 lives in epoch 9
 15435.426 ms  n3 lives in epoch 9
 20007.006 ms  n1 lives in epoch 10
 20007.261 ms  n3 lives in epoch 10
 20007.261 ms  n4 lives in epoch 10
 20007.264 ms  n2 lives in epoch 10
 20008.133 ms  n5 lives in epoch 10
 20611.804 ms  n5 has read its data from the other owners
 20611.995 ms  n1 has read its data from the other owners
 20613.095 ms  n2 has read its data from the other owners
 20628.121 ms  n3 has read its data from the other owners
 20628.460 ms  n4 has read its data from the other owners
 20839.765 ms  n1 lives in epoch 11
 20840.004 ms  n5 lives in epoch 11
 20840.007 ms  n2 lives in epoch 11
 20840.028 ms  n3 lives in epoch 11
 20840.052 ms  n4 lives in epoch 11
 26007.000 ms  n3 suspects n1, score 2.08
 26009.283 ms  n5 suspects n1, score 2.08
 26017.205 ms  n2 suspects n1, score 2.09
 26025.899 ms  n4 suspects n1, score 2.10
 27007.000 ms  n3 marks n1 down
 27009.283 ms  n5 marks n1 down
 27017.205 ms  n2 marks n1 down
 27025.899 ms  n4 marks n1 down
 29000.000 ms  n1 has read its data from the other owners
 29007.848 ms  n2 lives in epoch 12
 29008.087 ms  n3 lives in epoch 12
 29008.099 ms  n4 lives in epoch 12
 29008.105 ms  n5 lives in epoch 12
 29008.131 ms  n1 lives in epoch 12
 29008.131 ms  n1 put k1 v13: unknown after 8.131 ms: timed out: 0 of 1 replicas answered
 29061.112 ms  n4 hears n1
 29061.382 ms  n1 hears n4
 29093.166 ms  n3 hears n1
 29093.451 ms  n1 hears n3
 29096.205 ms  n2 hears n1
 29096.446 ms  n1 hears n2
 29098.875 ms  n5 hears n1
 29099.121 ms  n1 hears n5
 29349.890 ms  n1 has read its data from the other owners
 29611.068 ms  n5 has read its data from the other owners
 29612.822 ms  n3 has read its data from the other owners
 29612.931 ms  n4 has read its data from the other owners
 29753.524 ms  n1 lives in epoch 13
 29753.776 ms  n5 lives in epoch 13
 29753.782 ms  n3 lives in epoch 13
 29753.784 ms  n2 lives in epoch 13
 29753.832 ms  n4 lives in epoch 13
