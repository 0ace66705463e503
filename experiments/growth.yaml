# Question: how do throughput, CPU time and memory change as the data outgrows a node's memory?
#
# Every node has the same `memory_mib`. 100,000 small records fit into one memtable, 1,000,000 into
# the memtable and the cache, and 10,000,000 (1.5 GB a node) only into the page cache. The last pair
# of workloads has values of 10 KB. The run needs about 10 GB of disk.
#
# Expected: CPU time per operation grows by less than half from 1,000,000 to 10,000,000 records, and
# memory stays within its setting. If the tables leave the page cache, the cost doubles or more.
#
# Duration: up to 70 minutes, most of it for loading. benches/alternate.py loads each size once.
name: growth
question: How do throughput, CPU time and memory change as the data outgrows a node's memory?
answer: {cheapest: cpu_us_per_op, where: "failed < 0.1%"}
# The metric `memory_mib` is the sum over the three nodes.
expect: ["memory_mib < 1536"]
seed: 12
cluster:
  nodes: 3
  fresh: when_needed
  replication: {n: 3, r: 2, w: 2}
  engine: {lsm: {sync: always}}
  limits: {memory_mib: 512}
load: {mode: closed, outstanding: 64}
phases: {settle_s: 1, warm_up_s: 1, measure_s: 5}
repeats: 5
matrix:
  workload:
    - {name: a_100000, base: a, field_count: 1, field_length: 100, record_count: 100000}
    - {name: c_100000, base: c, field_count: 1, field_length: 100, record_count: 100000}
    - {name: a_1000000, base: a, field_count: 1, field_length: 100, record_count: 1000000}
    - {name: c_1000000, base: c, field_count: 1, field_length: 100, record_count: 1000000}
    - {name: a_10000000, base: a, field_count: 1, field_length: 100, record_count: 10000000}
    - {name: c_10000000, base: c, field_count: 1, field_length: 100, record_count: 10000000}
    - {name: a_large_values, base: a, field_count: 1, field_length: 10000, record_count: 100000}
    - {name: c_large_values, base: c, field_count: 1, field_length: 10000, record_count: 100000}
figures:
  - {x: records, y: [rate, cpu_us_per_op, memory_mib], x_scale: log, columns: 1}
