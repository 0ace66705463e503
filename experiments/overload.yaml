# Question: what is the goodput at up to three times disk capacity?
#
# Each disk is limited to 2 MB/s, about 1,500 records a second, so CPU is not the bottleneck.
# Without admission control, queues would grow until every write timed out.
#
# Expected: goodput stays at capacity and memory stays bounded. Excess writes are rejected
# immediately (`failed`, not `unknown`); admitted writes take about a third of their timeout. Some
# may time out in the first seconds, before coordinators have measured disk throughput.
name: overload
question: What is the goodput at up to three times disk capacity?
answer: {lowest: rate}
expect: ["rate > 1200", "memory_mib < 300"]
seed: 59
cluster:
  nodes: 3
workload: {base: a, proportions: {update: 1}, request_distribution: uniform, field_count: 1, field_length: 1000}
records: 10000
load: {mode: open}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 20}
faults:
  - disk: {node: 1, bytes_per_s: 2000000, at_s: 0}
  - disk: {node: 2, bytes_per_s: 2000000, at_s: 0}
  - disk: {node: 3, bytes_per_s: 2000000, at_s: 0}
matrix:
  rate: [1500, 3000, 4500]
figures:
  - {x: offered_per_s, y: [rate, failed, write.p99, memory_mib]}
