# Question: how soon is a dead node noticed, and what do clients see until then?
#
# One of five nodes is killed under load, and comes back four seconds later. Each key has three copies;
# reads and writes wait for two of them, so two are left. The heartbeats are ten a second.
#
# Expected: `heartbeat` notices after its fixed silence of 1 s. `phi_accrual` waits until the silence has
# the probability 10^-8, which takes 18 of the intervals that it has seen: 1.8 s. Clients lose only what
# the dead node was answering. Its connections close at once, so the others ask the third replica, and
# latencies hardly rise.
name: kill
question: How soon is a dead node noticed, and what do clients see until then?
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
