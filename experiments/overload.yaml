# Question: what is left of the throughput at three times the load that the disks bear?
#
# Each of three disks writes 2 MB a second, about 1,500 of these records. So the processors stay free.
# Without protection the queues would grow until every write times out, and nothing would be done.
#
# Expected: above the limit as many writes are done as at the limit. Coordinators refuse the rest at once
# (`failed`, not `unknown`), and the others take about a third of their timeout. Memory stays bounded.
# Only in the first seconds may some writes time out, until coordinators know how slow the disks are.
name: overload
question: What is left of the throughput at three times the load that the disks bear?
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
