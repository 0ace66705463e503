# Question: which quorums stay available and consistent during a network partition?
#
# Two of five nodes are cut off from the other three for four seconds, with N = 3. Clients reach all
# nodes and send each request to a replica of its key.
#
# Expected: R = W = 1 stays available on both sides but returns stale reads. R = W = 2 has no stale
# reads, but fails on the side with only one replica. With W = 3 most writes fail yet remain on some
# replicas, so successive reads at R = 1 can disagree.
name: partition
question: Which quorums stay available and consistent during a network partition?
answer: {lowest: failed, where: [durability, linearizable]}
seed: 13
cluster:
  nodes: 5
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, write_timeout_ms: 1000, read_timeout_ms: 1000}
  strategies: {detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 500, down_after_ms: 1000}}}
workload: {base: a, field_count: 1, field_length: 100}
records: 500
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 11}
measure: [promises]
faults:
  - partition: {shape: halves, at_s: 3, for_s: 4}
repeats: 2
matrix:
  quorum: [[1, 1], [2, 2], [1, 3]]
figures:
  - {y: [read.failed, write.failed, stale_reads, broken_linearizability]}
