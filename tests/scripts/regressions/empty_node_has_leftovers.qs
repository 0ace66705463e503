# n3 is empty, and has stored a key of a range that it did not get. It must remove that before it
# gets the range by force, or the key would come back after its delete.
cluster nodes=4 n=3 grace=6s max_clock_drift=500ms
tick 1s
owners k
put n1 k old
crash n3
tick 1s
restart n3 empty
leave n4 via=n1
tick 500ms
put n1 k old level=all
stored n3 k
crash n3
cancel via=n1
tick 5s
delete n1 k
tick 40s
restart n3
tick 300ms
force_leave n4 via=n1
tick 20s
get n1 k level=all
---
     0.400 ms  all nodes hear each other
k belongs to n4, n1, n2
  1000.550 ms  n1 put k old: done (quorum, 2 of 3) after 0.550 ms
  2000.950 ms  n3 hears n1 n2 n4
  2001.150 ms  n1 hears n3, n2 hears n3, n4 hears n3
  2001.650 ms  n1 lives in epoch 2
  2001.850 ms  n2 lives in epoch 2
  2001.850 ms  n3 lives in epoch 2
  2001.850 ms  n4 lives in epoch 2
  2501.100 ms  n1 put k old: done (all, 3 of 3) after 0.550 ms
n3 holds k: old (n1 at 2500.550 ms); record 5299
  2502.200 ms  n1 lives in epoch 3
  2502.400 ms  n2 lives in epoch 3
  2502.400 ms  n4 lives in epoch 3
  4600.000 ms  n1 suspects n3, score 2.10
  4600.000 ms  n2 suspects n3, score 2.10
  4600.000 ms  n4 suspects n3, score 2.10
  5600.000 ms  n1 marks n3 down
  5600.000 ms  n2 marks n3 down
  5600.000 ms  n4 marks n3 down
  7501.650 ms  n1 delete k: done (quorum, 2 of 3) after 0.550 ms
 47502.050 ms  n3 lives in epoch 3
 47502.050 ms  n3 hears n1 n2 n4
 47502.250 ms  n1 hears n3, n2 hears n3, n4 hears n3
 47802.750 ms  n1 lives in epoch 4
 47802.950 ms  n2 lives in epoch 4
 47802.950 ms  n3 lives in epoch 4
 47802.950 ms  n4 lives in epoch 4
 49904.600 ms  n3 has read its data from the other owners
 50301.200 ms  n1 has read its data from the other owners
 50301.200 ms  n2 has read its data from the other owners
 50501.100 ms  n1 lives in epoch 5
 50501.300 ms  n2 lives in epoch 5
 50501.300 ms  n3 lives in epoch 5
 50600.400 ms  n4 lives in epoch 5
 52500.000 ms  n4 suspects n3, score 2.10
 52600.000 ms  n4 suspects n1, score 2.10
 52600.000 ms  n4 suspects n2, score 2.10
 53500.000 ms  n4 marks n3 down
 53600.000 ms  n4 marks n1 down
 53600.000 ms  n4 marks n2 down
 67802.050 ms  n1 get k: nothing (all, 3 of 3) after 0.400 ms
