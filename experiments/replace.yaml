# Question: which quorums stay available and durable when a disk is lost?
#
# One of five nodes is killed and restarts two seconds later with an empty disk. It joins no quorum
# until it has streamed its data from the other replicas. Every replica is read at the end.
#
# Expected: R = W = 2 stays available and loses nothing. With W = 3, writes to the node's keys fail
# until it has recovered. With W = 1, writes stored only on that disk are lost.
name: replace
question: Which quorums stay available and durable when a disk is lost?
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
figures:
  - {y: [read.failed, write.failed, lost_writes, cpu_us_per_op]}
