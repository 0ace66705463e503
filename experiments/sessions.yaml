# Question: which quorums let a client always see its own writes?
#
# Each client has one operation in flight, and each goes to another copy than the last. Copies get writes
# late: 2 ms on average, as if they lay in another building.
#
# Expected: where R + W is above N = 3, every read meets a copy that has the last write, so no client misses
# its own. With R = 1, W = 3 some see an older value than before all the same: while a write is on its way, one
# copy has it and the next one does not. With R = W = 1 many miss their writes, and with R = 1, W = 2 or R = 2,
# W = 1 some do. With R = 3, W = 1 two writes need not meet at any copy, so clocks alone order them. On one
# machine they agree.
name: sessions
question: Which quorums let clients see their own writes, and never an older value than before?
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
