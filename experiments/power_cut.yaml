# Question: a data centre loses power: what does each `sync` keep, and what do writes pay for that?
#
# After two seconds, a kill takes what the disks have not synchronised. Then all nodes die at once.
# The load only inserts, so no later write hides a loss.
#
# Expected: only `always` keeps every acknowledged write. `interval` loses those since its last synchronisation,
# and `never` all of two seconds.
name: power_cut
question: All nodes lose power at once. Which `sync` writes soonest and keeps every acknowledged write?
answer: {lowest: insert.p50, where: durability}
cluster: {nodes: 3}
workload: {proportions: {insert: 1}, field_count: 1}
load: {rate: 500}
phases: {warm_up_s: 1, measure_s: 6}
measure: [promises]
faults:
  - disk: {node: dc1, volatile: true, at_s: 2, for_s: 2.2}
  - kill: {node: dc1, at_s: 4, restart_after_s: 0.5}
matrix:
  engine.lsm.sync: [always, interval, never]
repeats: 3
