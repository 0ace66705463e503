# Question: how quickly is a crash detected, and how does it affect clients?
#
# One of five nodes is killed under load and restarts four seconds later. N = 3, R = W = 2, and
# heartbeats are sent every 100 ms.
#
# Expected: `heartbeat` detects the crash after its 1 s timeout. `phi_accrual` at threshold 8 takes
# 18 mean intervals, or 1.8 s. Only requests in flight on the killed node fail. Its connections
# close immediately, so coordinators use the third replica and latency barely rises.
name: kill
question: How quickly is a crash detected, and how does it affect clients?
answer: {lowest: detection_time_s, where: "failed < 1%"}
seed: 11
cluster:
  nodes: 5
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20}
workload: {base: a, field_count: 1, field_length: 100}
records: 2000
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 10}
measure: [detection]
faults:
  - kill: {node: 3, at_s: 3, restart_after_s: 4, jitter_s: 0.1}
repeats: 3
matrix:
  strategies.detection:
    - heartbeat: {interval_ms: 100, suspect_after_ms: 500, down_after_ms: 1000}
    - phi_accrual: {threshold: 8, min_interval_ms: 20, first_interval_ms: 100}
figures:
  - {y: [detection_time_s, failed, read.p99, write.p99]}
