# Question: what do clients see while nodes join and leave, and which partitioning moves the data sooner?
#
# A sixth node joins a cluster of five under load, and then the second one leaves. Meanwhile reads and
# writes need a quorum of the old owners of a key, and one of the new owners. At the end every copy is read.
# Streaming is throttled, so that data moves for more than a minute, as it would with much more of it.
#
# Expected: nothing fails and nothing is lost. `vnodes` spreads what moves over all nodes, and so does
# `hash_slots`, which moves no more than it must.
name: rebalance
question: What do clients see while nodes join and leave, and which partitioning moves the data sooner?
answer: {lowest: moving_time_s, where: ["failed < 0.1%", durability]}
seed: 29
cluster:
  nodes: 5
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, gossip_interval_ms: 100}
  limits: {stream_kib_per_s: 500}
workload: {base: a, field_count: 1, field_length: 1000}
records: 20000
load: {mode: open, rate: 1000}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 130}
measure: [promises]
expect: {lost_writes: 0}
faults:
  - join: {at_s: 10}
  - leave: {node: 2, at_s: 86}
repeats: 3
matrix:
  strategies.partitioning: [vnodes, hash_slots]
