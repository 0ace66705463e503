# Two of five clocks are wrong for two seconds. A value that has expired only for them must stay.
cluster nodes=5 n=5 clock_check=off conflict=vector_clock
tick 1s
put n3 k precious ttl=30min level=all
clock n1 offset=+60min
clock n2 offset=+60min
tick 1s
put n1 k other &
put n2 k other &
tick 1s
clock n1 offset=+0s
clock n2 offset=+0s
tick 2min
get n3 k level=all
expect n3 holds k precious other
---
     0.400 ms  all nodes hear each other
  1000.550 ms  n3 put k precious: done (all, 5 of 5) after 0.550 ms
  1000.750 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  1000.750 ms  n4 ignores n1, whose clock is 3599999 ms ahead
  1000.750 ms  n5 ignores n1, whose clock is 3599999 ms ahead
  1000.950 ms  n3 ignores n2, whose clock is 3599999 ms ahead
  1000.950 ms  n4 ignores n2, whose clock is 3599999 ms ahead
  1000.950 ms  n5 ignores n2, whose clock is 3599999 ms ahead
  2000.750 ms  n4 ignores n1, whose clock is 3599999 ms ahead
  2000.750 ms  n5 ignores n1, whose clock is 3599999 ms ahead
  2000.750 ms  n3 ignores n1, whose clock is 3599999 ms ahead
  2000.750 ms  n4 ignores n2, whose clock is 3599999 ms ahead
  2000.750 ms  n5 ignores n2, whose clock is 3599999 ms ahead
  2000.750 ms  n3 ignores n2, whose clock is 3599999 ms ahead
  3100.000 ms  n1 suspects n3, score 2.10
  3100.000 ms  n1 suspects n4, score 2.10
  3100.000 ms  n1 suspects n5, score 2.10
  3100.000 ms  n2 suspects n3, score 2.10
  3100.000 ms  n2 suspects n4, score 2.10
  3100.000 ms  n2 suspects n5, score 2.10
  3100.000 ms  n3 suspects n1, score 2.10
  3100.000 ms  n3 suspects n2, score 2.10
  3100.000 ms  n4 suspects n1, score 2.10
  3100.000 ms  n4 suspects n2, score 2.10
  3100.000 ms  n5 suspects n1, score 2.10
  3100.000 ms  n5 suspects n2, score 2.10
  3100.200 ms  n3 hears n1 n2, n4 hears n1 n2, n5 hears n1 n2
  3200.200 ms  n1 hears n3 n4 n5, n2 hears n3 n4 n5
  4005.000 ms  n1 put k other: unknown after 2004.450 ms: timed out: 2 of 3 replicas answered
  4005.000 ms  n2 put k other: unknown after 2004.450 ms: timed out: 2 of 3 replicas answered
123000.950 ms  n3 get k: siblings precious and other (all, 5 of 5) after 0.400 ms
