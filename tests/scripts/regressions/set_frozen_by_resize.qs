# Raising N lowers the share of a record that one add may fill. A set above it can still shrink.
cluster nodes=5 n=3 conflict=crdt conflict.type=or_set record_bytes=15000
tick 300ms
set_add n1 cart a0 a1 a2 a3 a4 a5 a6 a7 a8 a9 a10 a11 a12 a13 a14 a15 a16 a17 a18 a19
set_add n1 cart b0 b1 b2 b3 b4 b5 b6 b7 b8 b9 b10 b11 b12 b13 b14 b15 b16 b17 b18 b19
set_add n1 cart c0 c1 c2 c3 c4 c5 c6 c7 c8 c9 c10 c11 c12 c13 c14 c15 c16 c17 c18 c19
set_add n1 cart d0 d1 d2 d3 d4 d5 d6 d7 d8 d9 d10 d11 d12 d13 d14 d15 d16 d17 d18 d19
set_add n1 cart e0 e1 e2 e3 e4 e5 e6 e7 e8 e9 e10 e11 e12 e13 e14 e15 e16 e17 e18 e19
set_add n1 cart f0 f1 f2 f3 f4 f5 f6 f7 f8 f9 f10 f11 f12 f13 f14 f15 f16 f17 f18 f19
set_add n1 cart g0 g1 g2 g3 g4 g5 g6 g7 g8 g9 g10 g11 g12 g13 g14 g15 g16 g17 g18 g19
resize 5
tick 6s
set_add n1 cart more
set_remove n1 cart a1
---
     0.400 ms  all nodes hear each other
   300.950 ms  n1 set_add cart a0 a1 a2 a3 a4 a5 a6 a7 a8 a9 a10 a11 a12 a13 a14 a15 a16 a17 a18 a19: done (quorum, 2 of 3) after 0.950 ms
   301.900 ms  n1 set_add cart b0 b1 b2 b3 b4 b5 b6 b7 b8 b9 b10 b11 b12 b13 b14 b15 b16 b17 b18 b19: done (quorum, 2 of 3) after 0.950 ms
   302.850 ms  n1 set_add cart c0 c1 c2 c3 c4 c5 c6 c7 c8 c9 c10 c11 c12 c13 c14 c15 c16 c17 c18 c19: done (quorum, 2 of 3) after 0.950 ms
   303.800 ms  n1 set_add cart d0 d1 d2 d3 d4 d5 d6 d7 d8 d9 d10 d11 d12 d13 d14 d15 d16 d17 d18 d19: done (quorum, 2 of 3) after 0.950 ms
   304.750 ms  n1 set_add cart e0 e1 e2 e3 e4 e5 e6 e7 e8 e9 e10 e11 e12 e13 e14 e15 e16 e17 e18 e19: done (quorum, 2 of 3) after 0.950 ms
   305.700 ms  n1 set_add cart f0 f1 f2 f3 f4 f5 f6 f7 f8 f9 f10 f11 f12 f13 f14 f15 f16 f17 f18 f19: done (quorum, 2 of 3) after 0.950 ms
   306.650 ms  n1 set_add cart g0 g1 g2 g3 g4 g5 g6 g7 g8 g9 g10 g11 g12 g13 g14 g15 g16 g17 g18 g19: done (quorum, 2 of 3) after 0.950 ms
   307.750 ms  n1 lives in epoch 2
   307.950 ms  n2 lives in epoch 2
   307.950 ms  n3 lives in epoch 2
   307.950 ms  n4 lives in epoch 2
   307.950 ms  n5 lives in epoch 2
  2801.200 ms  n2 has read its data from the other owners
  2801.200 ms  n4 has read its data from the other owners
  2801.200 ms  n5 has read its data from the other owners
  2801.650 ms  n1 has read its data from the other owners
  2801.650 ms  n3 has read its data from the other owners
  3001.100 ms  n1 lives in epoch 3
  3001.300 ms  n2 lives in epoch 3
  3001.300 ms  n3 lives in epoch 3
  3001.300 ms  n4 lives in epoch 3
  3001.300 ms  n5 lives in epoch 3
  6306.650 ms  n1 set_add cart more: not done after 0.000 ms: not a valid change for this key: all values of the key together, expired ones included, have 3931 bytes; allowed: 3000. Write with the context of a read (at level `one`, if others fail), or delete the key
  6307.600 ms  n1 set_remove cart a1: done (quorum, 3 of 5) after 0.950 ms
