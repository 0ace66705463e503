# A frozen coordinator gave an old write a new timestamp, and it replaced the write of a client that had read it.
cluster nodes=5 n=3
tick 2090ms
hold n2 -> n4
hold n5 -> n4
put n4 x old timeout=60s &
tick 2ms
suspend n4
get n2 x as=t
put n2 x new context=t
tick 20s
get n2 x
resume n4
release n2 -> n4
release n5 -> n4
tick 10s
get n2 x level=all
expect n2 holds x new
---
     0.400 ms  all nodes hear each other
  2145.400 ms  n2 get x: old (quorum, 2 of 3) after 53.400 ms
  2145.950 ms  n2 put x new: done (quorum, 2 of 3) after 0.550 ms
  4100.000 ms  n1 suspects n4, score 2.10
  4100.000 ms  n2 suspects n4, score 2.10
  4100.000 ms  n3 suspects n4, score 2.10
  4100.000 ms  n5 suspects n4, score 2.10
  5100.000 ms  n1 marks n4 down
  5100.000 ms  n2 marks n4 down
  5100.000 ms  n3 marks n4 down
  5100.000 ms  n5 marks n4 down
 22146.350 ms  n2 get x: new (quorum, 2 of 3) after 0.400 ms
 22146.350 ms  n4 learns that n1 does not hear it
 22146.350 ms  n4 learns that n3 does not hear it
 22146.350 ms  n4 learns that n2 does not hear it
 22146.350 ms  n4 learns that n5 does not hear it
 22154.550 ms  n1 hears n4, n2 hears n4, n3 hears n4, n5 hears n4
 22154.750 ms  n4 hears n1 n2 n3 n5
 22199.750 ms  n4 put x old: unknown after 20109.750 ms: too many replicas refused: 3 of 2 answered; an owner has a newer version, which may have replaced this write
 32146.750 ms  n2 get x: new (all, 3 of 3) after 0.400 ms
