# Question: a data centre loses power: what does each `sync` keep, and what do writes pay for that?
#
# All nodes die at once, and lose what they have not synchronised.
# The load only inserts, so no later write hides a loss.
#
# Expected: only `always` keeps every acknowledged write. `interval` loses those since its last synchronisation,
# and `never` all that it has not flushed. With each of them, all writes fail while the nodes are dead.
name: power_cut
question: All nodes lose power at once. Which sync policy writes soonest and keeps every acknowledged write?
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
