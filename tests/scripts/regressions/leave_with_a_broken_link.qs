# n3 leaves, and only n2 does not hear it. n2 must wait for its data, and not take it for lost.
cluster nodes=3 n=1
tick 1s
put n1 k1 red
put n1 k2 red
put n1 k3 red
put n1 k4 red
cut n3 -> n2
leave n3
tick 50s
heal
tick 5s
get n1 k1
get n1 k2
get n1 k3
get n1 k4
expect n2 holds k3 red
---
ok
