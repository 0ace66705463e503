# Slow links stretch one scan over a whole join. Each key appears exactly once.
cluster nodes=4 members=3 n=3 write_timeout=1500ms
tick 1s
put n1 a va
put n1 b vb
put n1 c vc
put n1 d vd
put n1 e ve
put n1 f vf
put n1 g vg
put n1 h vh
put n1 i vi
put n1 j vj
put n1 k vk
put n1 l vl
---
     0.400 ms  n1 hears n2 n3, n2 hears n1 n3, n3 hears n1 n2
  1000.550 ms  n1 put a va: done (quorum, 2 of 3) after 0.550 ms
  1001.100 ms  n1 put b vb: done (quorum, 2 of 3) after 0.550 ms
  1001.650 ms  n1 put c vc: done (quorum, 2 of 3) after 0.550 ms
  1002.200 ms  n1 put d vd: done (quorum, 2 of 3) after 0.550 ms
  1002.750 ms  n1 put e ve: done (quorum, 2 of 3) after 0.550 ms
  1003.300 ms  n1 put f vf: done (quorum, 2 of 3) after 0.550 ms
  1003.850 ms  n1 put g vg: done (quorum, 2 of 3) after 0.550 ms
  1004.400 ms  n1 put h vh: done (quorum, 2 of 3) after 0.550 ms
  1004.950 ms  n1 put i vi: done (quorum, 2 of 3) after 0.550 ms
  1005.500 ms  n1 put j vj: done (quorum, 2 of 3) after 0.550 ms
  1006.050 ms  n1 put k vk: done (quorum, 2 of 3) after 0.550 ms
  1006.600 ms  n1 put l vl: done (quorum, 2 of 3) after 0.550 ms

network delay="constant(150ms)"
scan n1 limit=1 &
join n4
settle
---
  1306.600 ms  n1 scan limit=1 detail=values: i=vi, more (quorum, 2 of 3) after 300.000 ms
  1606.600 ms  n1 scan limit=1 detail=values: f=vf, more (quorum, 2 of 3) after 300.000 ms
  1906.600 ms  n1 scan limit=1 detail=values: d=vd, more (quorum, 2 of 3) after 300.000 ms
  1970.300 ms  n1 lives in epoch 2
  2120.300 ms  n2 lives in epoch 2
  2120.300 ms  n3 lives in epoch 2
  2206.600 ms  n1 scan limit=1 detail=values: j=vj, more (quorum, 2 of 3) after 300.000 ms
  2220.300 ms  n1 learns that n4 does not hear it
  2220.300 ms  n2 learns that n4 does not hear it
  2220.300 ms  n3 learns that n4 does not hear it
  2250.000 ms  n4 learns that n1 does not hear it
  2270.300 ms  n4 hears n1 n2 n3
  2300.000 ms  n1 hears n4
  2420.300 ms  n2 hears n4, n3 hears n4
  2806.600 ms  n1 scan limit=1 detail=values: b=vb, more (quorum, 2 of 3) after 600.000 ms
  3406.600 ms  n1 scan limit=1 detail=values: h=vh, more (quorum, 2 of 3) after 600.000 ms
  4006.600 ms  n1 scan limit=1 detail=values: c=vc, more (quorum, 2 of 3) after 600.000 ms
  4370.750 ms  n4 has read its data from the other owners
  4606.600 ms  n1 scan limit=1 detail=values: k=vk, more (quorum, 2 of 3) after 600.000 ms
  4906.600 ms  n1 scan limit=1 detail=values: g=vg, more (quorum, 2 of 3) after 300.000 ms
  5400.300 ms  n1 lives in epoch 3
  5506.600 ms  n1 scan limit=1 detail=values: l=vl, more (quorum, 2 of 3) after 600.000 ms
  5550.300 ms  n2 lives in epoch 3
  5550.300 ms  n3 lives in epoch 3
  5550.300 ms  n4 lives in epoch 3
  6106.600 ms  n1 scan limit=1 detail=values: e=ve, more (quorum, 2 of 3) after 600.000 ms
  6406.600 ms  n1 scan limit=1 detail=values: a=va, more (quorum, 2 of 3) after 300.000 ms
  7006.600 ms  n1 scan limit=1 detail=values: end (quorum, 2 of 3) after 600.000 ms
  7006.600 ms  settled
