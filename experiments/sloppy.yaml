# Question: does a sloppy quorum keep all keys writable with two of five nodes down?
#
# For 30 to 40 % of keys, two of three replicas are down. A strict quorum rejects their requests. A
# sloppy quorum writes to fallback replicas, which return the data later. Every replica is read at
# the end.
#
# Expected: only the sloppy quorum stays available. Its reads can be stale, because read and write
# quorums need not overlap. Neither loses a write.
name: sloppy
question: Does a sloppy quorum keep all keys writable with two of five nodes down?
answer: {cheapest: cpu_us_per_op, where: ["failed < 5%", durability]}
seed: 41
cluster:
  nodes: 5
  replication: {n: 3, r: 2, w: 2}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, gossip_interval_ms: 100, write_timeout_ms: 1000, read_timeout_ms: 1000}
  strategies: {detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 500, down_after_ms: 1000}}}
workload: {base: a, field_count: 1, field_length: 100}
records: 2000
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 20}
measure: [promises]
faults:
  - kill: {node: 4, at_s: 3, restart_after_s: 10}
  - kill: {node: 5, at_s: 3, restart_after_s: 10}
repeats: 3
matrix:
  replication.sloppy: [false, true]
figures:
  - {y: [write.failed, read.failed, stale_reads, lost_writes]}
