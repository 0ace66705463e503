# Question: is every acknowledged write durable, at W = 1 and at W = 2?
#
# End-to-end test of the cluster, load generator, checkers and report. Takes under a minute.
#
# Expected: both quorums acknowledge and keep every write, all reads return valid values, and
# neither saturates. R = W = 1 is cheaper and slightly faster than R = W = 2.
#
# Duration: up to 1 minute.
name: smoke
question: Is every write kept, whether it waits for one copy or for two?
expect: [durability]
seed: 1
cluster:
  nodes: 3
  replication: {n: 3}
workload: {base: a, field_count: 1, field_length: 100}
records: 1000
load: {mode: open, rate: 500, arrival: constant}
phases: {settle_s: 0.2, warm_up_s: 0.5, measure_s: 2}
measure: [promises]
matrix:
  quorum: [[1, 1], [2, 2]]
repeats: 3
targets:
  - {kind: read, percentile: 50, below_ms: 50}
  - {kind: write, percentile: 50, below_ms: 100}
