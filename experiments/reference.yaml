# Question: does the classic Dynamo configuration meet its targets, and do the defaults?
#
# The classic one is that of deploy/dynamo.yaml: 128 virtual nodes, vector clocks, sloppy quorums
# with fallback replicas, phi accrual, and reads that ask all replicas and repair in the background.
# Five nodes fsync each write. Values have 10 KB, and there are five reads for each write.
#
# Expected: both meet the targets at this rate. The classic one needs more CPU, because each read
# moves three copies, and a replica issues the version of a write before the others get it.
name: reference
question: Does the classic Dynamo configuration meet its targets, and do the defaults?
answer: {cheapest: cpu_us_per_op, where: durability}
seed: 53
draw_rings: true
cluster: {nodes: 5}
workload:
  base: f
  name: five_reads_per_write
  proportions: {read: 0.8, read_modify_write: 0.2}
  request_distribution: uniform
  field_count: 1
  field_length: 10000
records: 5000
load: {mode: open, rate: 1000, arrival: poisson}
phases: {settle_s: 1, warm_up_s: 2, measure_s: 12}
measure: [promises]
repeats: 5
matrix:
  cluster:
    - defaults: {}
    - dynamo:
        replication: {sloppy: true, read_fanout: all, read_repair: background}
        strategies:
          partitioning: {vnodes: {per_node: 128}}
          conflict: vector_clock
          detection: phi_accrual
          handoff: neighbour
targets:
  - {kind: read, percentile: 50, below_ms: 1}
  - {kind: read, percentile: 99, below_ms: 10}
  - {kind: write, percentile: 50, below_ms: 5}
  - {kind: write, percentile: 99, below_ms: 10}
figures:
  - {y: [read.p50, read.p99, write.p50, write.p99, cpu_us_per_op]}
