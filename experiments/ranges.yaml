# Question: what do key ranges gain on scans, and what do they lose if the load is uneven?
#
# Eight nodes hold three replicas. The splits are derived from the loaded records. YCSB E reads up
# to 100 records from a key on. Under `vnodes` those are the next ones by hash, so only `ranges`
# returns the records that E asks for. Another workload inserts keys that grow, and the third sends
# nine in ten requests to one percent of the keys, which are neighbours.
#
# Expected: a scan under `ranges` asks two replicas of one range, and under `vnodes` several ranges.
# All sequential inserts go to the last range, so three nodes do all the work. A hot range is
# nearly as bad, until a rebalance splits it and spreads the parts. To see that, add:
#   --only workload=hot_range --set phases.measure_s=20
#   --set 'matrix.faults=[none: [], rebalance: [rebalance: {at_s: 0}]]'
# Duration: up to 7 minutes.
name: ranges
question: What do key ranges gain on scans, and what do they lose if the load is uneven?
# The gain is in messages, and the loss in balance. Neither depends on the speed of the machine.
answer: {lowest: request_messages_per_operation, where: "request_imbalance < 2"}
measure: [messages]
for_each: workload
seed: 41
cluster:
  nodes: 8
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  # A move waits for `write_timeout_ms` and for some rounds of gossip.
  timing: {write_timeout_ms: 500, heartbeat_interval_ms: 200, gossip_interval_ms: 100}
records: 50000
load: {mode: open, rate: 1000}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 6}
repeats: 5
matrix:
  workload:
    - {base: e, field_count: 1, field_length: 100}
    - name: sequential_inserts
      proportions: {insert: 1}
      insert_order: ordered
      zero_padding: 10
      field_count: 1
      field_length: 100
    - name: hot_range
      proportions: {read: 0.5, update: 0.5}
      request_distribution: {hotspot: {data_fraction: 0.01, operation_fraction: 0.9}}
      insert_order: ordered
      zero_padding: 10
      field_count: 1
      field_length: 100
  strategies.partitioning: [vnodes, ranges]
figures:
  - title: Messages and balance, by hash or by range
    x: workload
    y: [request_messages_per_operation, request_imbalance]
    by: partitioning
    rename: &workloads
      {ycsb_e: Scans (YCSB E), sequential_inserts: Sequential inserts, hot_range: Hot range}
  - name: load
    x: node_rank
    y: relative_load
    by: partitioning
    panels: workload
    rename: *workloads
  - {name: cost, y: [all.p50, all.p99, cpu_us_per_op]}
