name: hedging
question: How does the hedging delay change read latency?
backend: simulation
records: 500
workload: {base: a, field_count: 1, field_length: 100}
repeats: 3
cluster: {nodes: 3}
network: {delay: exponential(5ms), ordered: false}
load: {rate: 500}
phases: {settle_s: 0, warm_up_s: 0.1, measure_s: 6}
matrix:
  timing.hedge_ms: [1, 2, 5, 10, 20, 50, 100]
