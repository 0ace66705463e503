# Question: how does the tail of reads grow with their number of keys, and does hedging help?
#
# Each read asks for 1 to 100 keys at once, and waits for the last. A disk read takes 0.34 ms at the
# median, but has a long tail. A coordinator asks the third replica after `hedge_ms`; at 1,000 ms it
# practically never does.
#
# Expected: of the reads of n keys, 1 − 0.99^n are slower than the p99 of one key: 63 % at 100 keys.
# So the median of such reads is above that p99. Hedging cannot change the share, but it lowers the
# p99 of each key, and so keeps the tail short.
name: fan_out
question: How does the tail of reads grow with their number of keys, and does hedging help?
answer: {lowest: read.p99}
seed: 71
backend: simulation
cluster: {nodes: 5}
network: {delay: constant(0.1ms)}
disk: {read: "pareto(0.2ms, 1.3)"}
workload: {base: c, request_distribution: uniform, field_count: 1, field_length: 100}
records: 5000
load: {rate: 200, arrival: poisson}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 10}
draw_rings: true
repeats: 5
matrix:
  load.keys_per_read: [1, 3, 10, 30, 100]
  timing.hedge_ms: [2, 1000]
figures:
  - title: The tail of reads by their number of keys
    x: keys_per_read
    y: [read.p50, read.p99, tail_reads_share]
    by: hedge_ms
    rename: {hedge_ms 2: Hedged after 2 ms, hedge_ms 1000: Not hedged}
