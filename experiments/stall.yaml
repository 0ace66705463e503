# Question: do the measured latencies show that a server was stalled?
#
# The only node is paused for 0.5 s in every 5 s. Requests that are due meanwhile wait for up to half a
# second. With 1,000 requests a second of 1 ms each, the true latencies are p50 1 ms, p95 251 ms, p99
# 451 ms and p99.9 496 ms. (After 0.75 s the client would give up on the node.)
#
# Expected: the open loop measures from the intended start, and its p99 is within 10 % of 451 ms. The
# closed loop sends nothing while the node is paused. Only 32 requests in 5 s are slow, so its p99 is
# about a millisecond. This is coordinated omission.
name: stall
question: Does the load see that a server stood still?
answer: {lowest: read.p99}
seed: 5
cluster:
  nodes: 1
  replication: {n: 1, r: 1, w: 1}
  engine: memory
workload: {base: c, field_count: 1, field_length: 100}
records: 1000
load: {arrival: constant}
phases: {settle_s: 0.5, warm_up_s: 2, measure_s: 60}
matrix:
  load:
    - {mode: open, rate: 1000}
    - {mode: closed, outstanding: 32}
faults:
  - pause: {node: 1, at_s: 2, every_s: 5, for_s: 0.5}
