# Question: a disk is lost: which quorum goes on, and how soon has every key all its copies again?
#
# One of five nodes is killed, and starts two seconds later with an empty disk. It reads its data from the
# other owners, and takes part in no quorum until it has everything. At the end every copy is read.
#
# Expected: with R = W = 2 the other two owners of each key serve it, and nothing is lost. With W = 3 no write
# of such a key succeeds before the data is back. With W = 1 a write may have been on the lost disk alone.
name: replace
question: A disk is lost, so which quorum goes on, and is anything lost?
answer: {cheapest: cpu_us_per_op, where: ["failed < 0.1%", durability]}
seed: 31
cluster:
  nodes: 5
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, gossip_interval_ms: 100, write_timeout_ms: 1000}
  strategies: {detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 500, down_after_ms: 1000}}}
workload: {base: a, field_count: 1, field_length: 1000}
records: 20000
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 15}
measure: [promises]
faults:
  - kill: {node: 3, at_s: 3, restart_after_s: 2, loses_disk: true}
repeats: 3
matrix:
  quorum: [[3, 1], [2, 2], [1, 3]]
