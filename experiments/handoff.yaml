# Question: does a node that was away get what it missed, before somebody reads it?
#
# One of five nodes is dead for 30 seconds, while clients mostly write. Each key has three copies, and
# two must acknowledge a write. One second after the load every copy is read. The owners do not compare
# their records meanwhile, so only hints can tell the node what it lacks.
#
# The coordinator of a write can note the key for the dead owner, or another node keeps the whole record.
#
# Expected: with either of them all copies are equal, and the notes cost less. With `none` the node keeps
# what it had, until a read repairs it. Nothing is lost either way, because two copies have every write.
name: handoff
question: Does a node that was away get what it missed, before somebody reads it?
answer: {cheapest: cpu_us_per_op, where: [durability, convergence]}
seed: 23
cluster:
  nodes: 5
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, gossip_interval_ms: 100}
  strategies:
    detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 500, down_after_ms: 1000}}
    repair: none
workload: {base: a, proportions: {read: 0.1, update: 0.9}, field_count: 1, field_length: 100}
records: 2000
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 36}
measure: [promises]
faults:
  - kill: {node: 3, at_s: 2, restart_after_s: 30}
repeats: 2
matrix:
  strategies.handoff: [coordinator, neighbour, none]
