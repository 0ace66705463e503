# The hash of a chosen key was that of another, whose write then lost to an older one.
cluster nodes=3 n=3
tick 3s
hold n1 -> n2
hold n3 -> n2
clock n1 offset=+400ms
put n1 "user:1" first
tick 10ms
link n2 -> n1 delay="constant(5ms)"
link n2 -> n3 delay="constant(5ms)"
put n2 "user:1" second &
tick 1ms
put n3 "\x01\x81\x2c\xf7\x21\xad\x1c\x30\x30\x30\x30\x30\x30\x30\x30\x36\x06\xd5\x6d\xe9\x83\x90\x97\xdb\x17\xdc\x6f\x64\x65\xb9\x66\xdb" other
tick 5ms
release n1 -> n2
release n3 -> n2
settle
tick 3s
get n1 "user:1" level=all
---
     0.400 ms  all nodes hear each other
  3000.550 ms  n1 put user:1 first: done (quorum, 2 of 3) after 0.550 ms
  3012.100 ms  n3 put "\x01\x81,\xf7!\xad\x1c000000006\x06\xd5m郐\x97\xdb\x17\xdcode\xb9f\xdb" other: done (quorum, 2 of 3) after 0.550 ms
  3022.450 ms  n2 put user:1 second: done (quorum, 2 of 3) after 11.900 ms
  3027.100 ms  settled
  6032.300 ms  n1 get user:1: second (all, 3 of 3) after 5.200 ms
