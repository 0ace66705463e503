# Question: how do quorums affect latency and availability across two data centres?
#
# Six nodes run in two data centres 20 ms apart. Each key has three replicas, at least one in each.
# After six seconds the data centres are partitioned for four seconds.
#
# Expected: R = W = 1 stays available but returns stale reads. R = W = 2 pays the remote round trip
# where only one replica is local, and those requests fail during the partition. With W = 3 all
# writes pay it and fail during the partition; as only 5 % of operations are writes, it still has
# the fewest failures of the choices with fresh reads.
name: data_centers
question: How do quorums affect latency and availability across two data centres?
answer: {lowest: failed, where: [durability, "stale_reads = 0"]}
seed: 17
cluster:
  nodes: 6
  data_centers: 2
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  timing: {write_timeout_ms: 1000, read_timeout_ms: 1000}
workload: {base: b, field_count: 1, field_length: 100}
records: 500
load: {mode: open, rate: 500}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 14}
measure: [promises]
faults:
  - link: {node: dc2, delay: constant(20ms), at_s: 0}
  - partition: {shape: node, node: dc2, at_s: 6, for_s: 4}
repeats: 2
matrix:
  quorum: [[1, 1], [2, 2], [1, 3]]
