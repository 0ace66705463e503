# Question: how many durable operations a second do three nodes handle, and what is the latency at
# 14,000 of them?
#
# Every write is on the disks of two nodes before it is acknowledged (`sync: always`). Values have 100
# bytes; half of the operations write (YCSB A).
#
# Expected: the closed loop shows what 64 operations in flight achieve. That is not the maximum: with
# 512, batches are larger, and two cores do about twice as much. The open loop offers far less, and
# then has a p99 below 10 ms. A busy machine misses that.
name: throughput
question: How many durable operations a second? (The table also has the latency at 14,000.)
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
