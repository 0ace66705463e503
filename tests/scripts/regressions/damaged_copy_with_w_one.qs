# With W = 1 a damaged copy may be the only one. A read fails: it neither replaces it nor finds nothing.
cluster nodes=1 n=1 seed=2
tick 10ms
put n1 color red
disk n1 rot
get n1 color
tick 5s
stored n1 color
---
    10.150 ms  n1 put color red: done (quorum, 1 of 1) after 0.150 ms
    10.150 ms  n1 get color: not done after 0.000 ms: too many replicas refused: 0 of 1 answered; n1: this replica cannot read its copy: disk of n1: corrupt at byte 12: expected an entry with its checksum, found another one
n1 holds color: a damaged record: disk of n1: corrupt at byte 12: expected an entry with its checksum, found another one
