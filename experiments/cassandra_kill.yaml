# Question: what do clients of quorate and Cassandra see when a node crashes and returns?
#
# One of three nodes is killed under load, and restarts ten seconds later. Both stores fsync each
# write, and use a quorum of three replicas. The history is checked.
#
# Expected: neither store loses a write or serves a stale read. Only requests in flight on the
# killed node fail. Cassandra's latency rises while its new JVM starts on the shared cores.
#
# Duration: up to 12 minutes. Needs Java and CASSANDRA_HOME; see docs/testbed/stores.md.
name: cassandra_kill
question: What do clients of quorate and Cassandra see when a node crashes and returns?
expect: [durability, fresh]
seed: 31
cluster:
  limits: {memory_mib: 1536}
workload: {base: a, field_count: 1, field_length: 100}
records: 10000
prime_s: 900
retry_disturbed: 0
load: {rate: 300}
phases: {settle_s: 2, warm_up_s: 3, measure_s: 80}
measure: [promises]
faults:
  - kill: {node: 2, at_s: 10, restart_after_s: 10}
matrix:
  target: [quorate, cassandra]
figures:
  - title: One of three nodes crashes and returns
    kind: timeline
    y: [failed, read.p99, write.p99]
    by: target
    rename: {cassandra: Cassandra}
