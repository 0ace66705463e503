# n1 stores a write, restarts with a nearly full disk, and refuses a duplicate. That was "not done".
cluster nodes=3 n=1 seed=2
tick 3s
owners k
hold n1 -> n2
link n2 -> n1 delay="uniform(1ms, 200ms)" duplicate=1 ordered=false
cut n1 -> n2
put n2 k secret &
tick 100ms
stored n1 k
crash n1
disk n1 low
heal
release n1 -> n2
restart n1
tick 3s
get n3 k
---
     0.400 ms  all nodes hear each other
k belongs to n1
n1 holds k: secret (n2 at 3000.000 ms); record f4a7
  3100.400 ms  n1 hears n3, n3 hears n1
  3122.564 ms  n2 hears n1
  3232.760 ms  n1 hears n2
  3255.415 ms  n2 put k secret: unknown after 255.415 ms: too many replicas refused: 0 of 1 answered; n1: its disk is nearly full (`limits.disk_reserve_mib`)
  6100.400 ms  n3 get k: secret (quorum, 1 of 1) after 0.400 ms
