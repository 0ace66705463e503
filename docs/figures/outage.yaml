name: outage
question: What do clients see during a partition?
backend: simulation
records: 500
workload: {base: a, field_count: 1, field_length: 100}
repeats: 3
cluster: {nodes: 3, timing: {read_timeout_ms: 500, write_timeout_ms: 500}}
network: {delay: exponential(1ms)}
load: {rate: 300}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 20}
faults:
  - partition: {shape: node, node: 1, at_s: 6, for_s: 6}
matrix:
  quorum: [[1, 1], [2, 2], [1, 3]]
