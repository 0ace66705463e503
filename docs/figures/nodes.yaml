name: nodes
question: How does throughput grow with the nodes, and how even is their load?
backend: simulation
records: 500
workload: {base: a, field_count: 1, field_length: 100}
repeats: 3
cluster:
  cpu_us_per_message: 800
  strategies: {partitioning: {vnodes: {per_node: 256}}}
load: {mode: closed, outstanding: 256}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 1}
matrix:
  nodes: [3, 6, 12, 18, 24]
  workload.request_distribution: [uniform, {zipfian: {theta: 1.2}}]
