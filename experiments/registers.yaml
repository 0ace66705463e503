# Question: do linearizable keys stay linearizable while nodes die and links are cut?
#
# All keys are linearizable: their owners agree on each change by Paxos. 16 clients read, change and write
# back 100 records. Meanwhile one of five nodes is killed every seven seconds, and the cluster is cut twice.
#
# Expected: one order explains every answer, and no update is lost. Clients pay with refusals: of two changes
# at a time one is told that it came too late. To see what a quorum of plain copies makes of the same load,
# run it again with `--set 'cluster.replication.linearizable=[]'`.
#
# `--set backend=simulation --set cluster.engine=memory` does the same in virtual time.
name: registers
question: Do linearizable keys stay linearizable while nodes die and links are cut?
answer: {lowest: read.p50, where: linearizable}
expect: {linearizable: true, lost_writes: 0, lost_updates: 0}
seed: 5
cluster:
  nodes: 5
  replication: {n: 3, linearizable: [user]}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, write_timeout_ms: 2000, read_timeout_ms: 2000}
  strategies: {detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 500, down_after_ms: 1000}}}
workload: {base: f, field_count: 1, field_length: 100}
records: 100
load: {mode: closed, outstanding: 16}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 20}
measure: [promises]
faults:
  - kill: {node: 2, at_s: 2, restart_after_s: 2, every_s: 7}
  - partition: {shape: halves, at_s: 6, for_s: 2}
  - partition: {shape: node, node: 4, at_s: 13, for_s: 2}
