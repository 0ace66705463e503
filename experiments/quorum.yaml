# Question: which choice of (R, W) costs least, if reads must be fresh?
#
# Five nodes keep three copies of each key. A read waits for R of them, a write for W. If R + W > 3, a
# read sees every write that was acknowledged before it. Each pair gets the same offered rates, in an
# open loop.
#
# Expected: (1,1) and its kind are out, because their reads may be stale. Of the others, (1,3) costs
# least: a write goes to all three copies whatever W is, but each copy that a read asks is work. The more
# reads, the more that counts. It has its price when a node is down: then its keys take no writes.
name: quorum
question: Which (R, W) costs least on five nodes with three copies, if reads must be fresh?
answer: {cheapest: cpu_us_per_op, where: [targets, fresh]}
seed: 7
cluster:
  nodes: 5
  # Trials share one cluster, which saves minutes. So the memory of one is also that of earlier ones.
  fresh: when_needed
  replication: {n: 3}
  engine: {lsm: {sync: always}}
records: 10000
load: {mode: open, arrival: poisson}
phases: {settle_s: 0.2, warm_up_s: 0.5, measure_s: 2.5}
repeats: 3
matrix:
  workload:
    - {base: a, field_count: 1, field_length: 100}
    - {base: b, field_count: 1, field_length: 100}
  quorum: [[1, 1], [2, 2], [1, 3], [3, 1], [3, 3]]
  rate: [2000, 4000]
targets:
  - {kind: read, percentile: 50, below_ms: 2}
  - {kind: read, percentile: 99, below_ms: 20}
  - {kind: write, percentile: 50, below_ms: 5}
  - {kind: write, percentile: 99, below_ms: 50}
