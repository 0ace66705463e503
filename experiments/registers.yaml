# Question: do linearizable keys stay linearizable under crashes and partitions?
#
# Sixteen clients run read-modify-writes on 100 keys replicated with Paxos. One of five nodes is
# killed every seven seconds, and the network is partitioned twice.
#
# Expected: the history is linearizable and no update is lost. Of two concurrent updates, one is
# rejected. To compare plain quorums, use `--set 'cluster.replication.linearizable=[]'`.
#
# Use `--set backend=simulation --set cluster.engine=memory` to run in virtual time.
name: registers
question: Do linearizable keys stay linearizable under crashes and partitions?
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
figures:
  - {y: [broken_linearizability, lost_updates, lost_writes, failed]}
