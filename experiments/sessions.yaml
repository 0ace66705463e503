# Question: which quorums provide read-your-writes and monotonic reads?
#
# Each client has one operation in flight and rotates between replicas. Replication is delayed by 2
# ms on average.
#
# Expected: R + W > N gives read-your-writes. R = 1, W = 3 still violates monotonic reads while a
# write is in flight. R = W = 1 often violates read-your-writes; (1, 2) and (2, 1) sometimes do.
# With R = 3, W = 1, write quorums need not overlap, so order depends on clocks, which agree on one
# machine.
name: sessions
question: Which quorums provide read-your-writes and monotonic reads?
answer: {highest: rate, where: [read_your_writes, monotonic_reads]}
seed: 23
cluster:
  nodes: 3
  engine: {lsm: {sync: never}}
workload: {base: a, field_count: 1, field_length: 100}
records: 50
load: {mode: closed, outstanding: 8}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 5}
measure: [promises]
faults:
  - link: {messages: write, delay: exponential(2ms), ordered: false, at_s: 0}
repeats: 3
matrix:
  quorum: [[1, 1], [1, 2], [2, 1], [2, 2], [1, 3], [3, 1]]
figures:
  - {y: [broken_read_your_writes, broken_monotonic_reads, stale_reads, rate]}
