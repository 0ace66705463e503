# Question: how soon is a write visible, and does the PBS model predict it?
#
# PBS is Probabilistically Bounded Staleness (Bailis et al. 2012).
# With N = 3 and R + W <= N, a read can miss the latest write. PBS predicts how often from message
# delays. The delays here are the paper's LinkedIn disk model, scaled by 30 to dominate local
# latency. Each record is read once, soon after it is written, through a node that does not own it.
#
# Expected: immediately after the acknowledgement, 44 % of reads are fresh at R = W = 1, 71 % with W
# = 2 and 76 % with R = 2. They reach 99 % after 0.7, 0.6 and 0.2 s. Measurements are within one per
# cent of the prediction. R = 2 reads are slower than modelled because read repair blocks.
#
# Use `--set backend=simulation` to run in virtual time.
name: pbs
question: How soon is a write visible, and does the PBS model predict it?
answer: {lowest: visibility_p99_ms}
seed: 23
cluster:
  nodes: 5
  engine: memory
  replication: {n: 3, read_fanout: all}
  timing: {hedge_ms: 10000, read_timeout_ms: 20000, write_timeout_ms: 20000}
workload:
  base: a
  proportions: {read: 0.45, update: 0.55}
  request_distribution: uniform
  field_count: 1
  field_length: 100
records: 20000
load: {mode: open, rate: 1500, arrival: poisson, route: non_replica, read_back: 1000}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 27}
repeats: 3
matrix:
  quorum: [[1, 1], [1, 2], [2, 1]]
measure: [prediction]
faults:
  - link: {delay: lnkd_disk * 30, ordered: false, at_s: 0}
figures:
  - {x: after_ms, y: fresh, x_scale: log, title: Write visibility}
