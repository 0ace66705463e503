name: curve
question: How does latency grow with throughput?
backend: simulation
records: 500
workload: {base: a, field_count: 1, field_length: 100}
repeats: 3
cluster: {nodes: 3, cpu_us_per_message: 200}
network: {delay: exponential(1ms), ordered: false}
load: {mode: closed}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 1}
matrix:
  quorum: [[1, 1], [2, 2], [3, 3]]
  outstanding: [1, 4, 8, 16, 32, 64]
