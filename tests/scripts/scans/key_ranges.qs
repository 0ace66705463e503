# Under `ranges`, keys come in their order, also across owners and during a join.
cluster nodes=5 members=4 n=3 partitioning=ranges partitioning.splits="[\"c\",\"e\",\"g\"]"
tick 1s
put n1 fig 6
put n1 apple 1
put n1 grape 7
put n1 date 4
put n1 cherry 3
put n1 banana 2
---
     0.400 ms  n1 hears n2 n3 n4, n2 hears n1 n3 n4, n3 hears n1 n2 n4, n4 hears n1 n2 n3
  1000.550 ms  n1 put fig 6: done (quorum, 2 of 3) after 0.550 ms
  1001.100 ms  n1 put apple 1: done (quorum, 2 of 3) after 0.550 ms
  1001.650 ms  n1 put grape 7: done (quorum, 2 of 3) after 0.550 ms
  1002.200 ms  n1 put date 4: done (quorum, 2 of 3) after 0.550 ms
  1002.750 ms  n1 put cherry 3: done (quorum, 2 of 3) after 0.550 ms
  1003.300 ms  n1 put banana 2: done (quorum, 2 of 3) after 0.550 ms

scan n2 limit=4
scan n2 start=banana end=fig
scan n2 prefix=ch
scan n2 from=d
---
  1004.100 ms  n2 scan limit=4 detail=values: apple=1, banana=2, cherry=3, date=4, more (quorum, 2 of 3) after 0.800 ms
  1004.900 ms  n2 scan limit=4 detail=values: fig=6, grape=7, end (quorum, 2 of 3) after 0.800 ms
  1006.100 ms  n2 scan start=banana end=fig limit=100 detail=values: banana=2, cherry=3, date=4, end (quorum, 2 of 3) after 1.200 ms
  1006.500 ms  n2 scan prefix=ch limit=100 detail=values: cherry=3, end (quorum, 2 of 3) after 0.400 ms
  1007.700 ms  n2 scan from=d limit=100 detail=values: date=4, fig=6, grape=7, end (quorum, 2 of 3) after 1.200 ms

network delay="constant(150ms)"
scan n1 start=b limit=1 detail=keys &
join n5
settle
---
  1307.700 ms  n1 scan start=b limit=1 detail=keys: banana, more (quorum, 2 of 3) after 300.000 ms
  1607.700 ms  n1 scan start=b limit=1 detail=keys: cherry, more (quorum, 2 of 3) after 300.000 ms
  1907.700 ms  n1 scan start=b limit=1 detail=keys: date, more (quorum, 2 of 3) after 300.000 ms
  1970.300 ms  n1 lives in epoch 2
  2120.300 ms  n2 lives in epoch 2
  2120.300 ms  n3 lives in epoch 2
  2120.300 ms  n4 lives in epoch 2
  2207.700 ms  n1 scan start=b limit=1 detail=keys: fig, more (quorum, 2 of 3) after 300.000 ms
  2220.300 ms  n1 learns that n5 does not hear it
  2220.300 ms  n2 learns that n5 does not hear it
  2220.300 ms  n3 learns that n5 does not hear it
  2220.300 ms  n4 learns that n5 does not hear it
  2250.000 ms  n5 learns that n1 does not hear it
  2270.300 ms  n5 hears n1 n2 n3 n4
  2300.000 ms  n1 hears n5
  2420.300 ms  n2 hears n5, n3 hears n5, n4 hears n5
  2507.700 ms  n1 scan start=b limit=1 detail=keys: grape, end (quorum, 2 of 3) after 300.000 ms
  2507.700 ms  settled
