# Question: what is the durable throughput of three nodes, and the latency at 14,000 op/s?
#
# Writes wait for fsync on two nodes. The workload is YCSB A with 100-byte values.
#
# Expected: the closed loop shows throughput with 64 operations in flight. With 512, batches are
# larger and two cores reach about twice as much. The open loop has a p99 below 10 ms on an
# otherwise idle machine.
name: throughput
question: What is the durable throughput of three nodes, and the latency at 14,000 op/s?
answer: {highest: rate, where: "failed < 0.1%"}
seed: 3
cluster:
  nodes: 3
  replication: {n: 3, r: 2, w: 2}
  engine: {lsm: {sync: always}}
workload: {base: a, field_count: 1, field_length: 100}
records: 100000
load: {arrival: constant}
phases: {settle_s: 1, warm_up_s: 3, measure_s: 20}
# One pause of the machine decides the p99 of one trial, but not the median of three.
repeats: 3
matrix:
  load:
    - {mode: closed, outstanding: 64}
    - {mode: open, rate: 14000}
targets:
  - {kind: read, percentile: 99, below_ms: 10}
  - {kind: write, percentile: 99, below_ms: 10}
