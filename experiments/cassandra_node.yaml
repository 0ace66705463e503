# Question: how do one quorate node and one Cassandra node compare?
#
# The settings are those of cassandra.yaml, without replication. No other JVM shares the cores.
#
# Expected: quorate has several times the throughput, with less CPU time per operation and a lower
# p99. Compare CPU time at the fixed rate, too, which both stores sustain.
#
# Duration: up to 40 minutes, with the warm-up. `--only engine.lsm.sync=always` halves that.
# Needs Java and CASSANDRA_HOME; see docs/testbed/stores.md.
name: cassandra_node
question: How do one quorate node and one Cassandra node compare?
answer: {cheapest: cpu_us_per_op, where: "failed < 0.1%"}
for_each: sync
seed: 29
cluster:
  nodes: 1
  fresh: when_needed
  replication: {n: 1}
  engine: {lsm: {sync_interval_ms: 10000}}
  limits: {memory_mib: 1536}
records: 100000
prime_s: 900
phases: {settle_s: 0.5, warm_up_s: 1, measure_s: 10}
repeats: 3
order: listed
measure: [storage]
retry_disturbed: 0
matrix:
  engine.lsm.sync: [always, interval]
  target: [quorate, cassandra]
  workload: [a, b, c]
  load:
    - rate: 500
    - {mode: closed, outstanding: 4}
    - {mode: closed, outstanding: 16}
    - {mode: closed, outstanding: 64}
figures:
  - title: Latency against throughput
    x: rate
    y: [read.p99, write.p99]
    y_label: p99 (ms)
    by: [target, metric]
    panels: [workload, sync]
    where: mode=closed
    columns: 1
    x_scale: log
    y_scale: log
    rename: &names {ycsb_a: YCSB A, ycsb_b: YCSB B, ycsb_c: YCSB C, cassandra: Cassandra}
  - name: cpu
    x: rate
    y: cpu_us_per_op
    by: target
    panels: [workload, sync]
    x_scale: log
    y_scale: log
    rename: {<<: *names, open: open loop, closed: closed loop}
  - {name: footprint, y: [disk_mib, gc_pause_share], where: outstanding=64}
