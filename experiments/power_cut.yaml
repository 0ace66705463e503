# Question: which is the fastest fsync policy that loses no write in a power failure?
#
# All nodes lose power at once, and with it their unsynced writes. The workload only inserts, so no
# overwrite can hide a loss.
#
# Expected: only `always` keeps every acknowledged write. `interval` loses writes since the last
# fsync, and `never` everything not yet flushed. All writes fail while the nodes are down.
name: power_cut
question: Which is the fastest fsync policy that loses no write in a power failure?
answer: {lowest: insert.p50, where: durability}
cluster: {nodes: 3}
workload: {proportions: {insert: 1}, field_count: 1}
load: {rate: 500}
phases: {warm_up_s: 1, measure_s: 10}
measure: [promises]
faults:
  - kill: {node: dc1, at_s: 4, restart_after_s: 0.5, loses_power: true}
matrix:
  engine.lsm.sync: [always, interval, never]
repeats: 5
figures:
  - {y: [insert.p50, lost_writes]}
