# Question: two of five nodes die: does a sloppy quorum keep all keys writable, and what does it cost?
#
# Three or four keys in ten have two of their three copies on the dead nodes. A strict quorum refuses them until a
# node is back. A sloppy quorum lets other nodes take the place of the dead ones, and they hand back what
# they took. At the end every copy is read.
#
# Expected: only the sloppy quorum goes on. Its reads may miss writes that the stand-ins of others took, since
# R + W > N does not hold for them. Nothing is lost either way.
name: sloppy
question: "Two of five nodes die: does a sloppy quorum keep all keys writable?"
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
