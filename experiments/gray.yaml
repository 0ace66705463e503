# Question: does a quorum mask a node that is slow but still sends heartbeats?
#
# One of five nodes first gets 30 ms of extra fsync latency, then 30 ms of extra network delay.
#
# Expected: W = 2 masks the slow disk. With W = 3, the 60 % of writes with a replica on that node
# wait for it. Slow links also delay every request that the node coordinates, at any quorum. Write
# p90 stays low with W = 2 but not with W = 3.
name: gray
question: Does a quorum mask a node that is slow but still sends heartbeats?
answer: {lowest: write.p90}
seed: 17
cluster:
  nodes: 5
  replication: {n: 3}
  engine: {lsm: {sync: always}}
workload: {base: a, field_count: 1, field_length: 100}
records: 1000
load: {mode: open, rate: 300}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 15}
faults:
  - disk: {node: 2, slow: constant(30ms), at_s: 3, for_s: 3}
  - link: {node: 2, delay: constant(30ms), at_s: 9, for_s: 3}
repeats: 3
matrix:
  quorum: [[2, 2], [1, 3]]
figures:
  - {kind: timeline, y: [write.p50, write.p90]}
