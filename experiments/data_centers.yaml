# Question: what does each consistency level cost across three data centres?
#
# Nine nodes hold three replicas in each data centre, and clients run in all three. After two
# seconds `europe` is cut off for four seconds. `a / b` means reads at level a, writes at level b.
#
# Expected: local levels stay fast and available on both sides, but miss remote writes. `quorum`
# pays the round trip to the nearest data centre and fails in `europe`. `each_quorum` pays the
# longest one and fails everywhere during the cut. No level loses an acknowledged write.
#
# Duration: up to 7 minutes.
name: data_centers
question: What does each consistency level cost across three data centres?
answer: {lowest: read.p50, where: [durability, "stale_reads = 0", "failed < 50%"]}
seed: 17
cluster:
  nodes: 9
  locations: [east, west, europe]
  links: {east-west: 60ms, east-europe: 80ms, west-europe: 140ms}
  replication: {n: {east: 3, west: 3, europe: 3}}
  engine: {lsm: {sync: never}}
  timing: {write_timeout_ms: 1000, read_timeout_ms: 1000, hedge_ms: 200}
workload: {base: b, field_count: 1, field_length: 100}
records: 500
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 16}
measure: [promises]
faults:
  - partition: {shape: node, node: europe, at_s: 2, for_s: 4}
repeats: 3
matrix:
  quorum:
    - [local_one, local_one]
    - [local_quorum, local_quorum]
    - [local_quorum, each_quorum]
    - [quorum, quorum]
    - [each_quorum, each_quorum]
figures:
  - {y: [read.p50, write.p50, stale_reads, failed]}
