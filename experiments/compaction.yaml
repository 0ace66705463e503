# Question: at equal space amplification, which compaction strategy writes least, and what do
# reads pay for it?
#
# One node serves 25 % reads and 75 % updates on uniform keys. Every trial runs the same number of
# operations, so a faster strategy does not write more data. Memtables and tables are 1 MiB, so a
# trial of a few seconds flushes about 80 times. Each strategy runs at three settings.
#
# Expected: leveled compaction writes most, keeps the fewest old versions and probes the fewest
# tables per read. Size-tiered compaction is the opposite, and lazy leveling lies between them. A
# larger store has more levels and higher write amplification: raise `records` and `operations`
# together, or use the model in `quorate compaction`.
name: compaction
question: At equal space amplification, which compaction strategy writes least?
answer: {tradeoff: [space_amplification, write_amplification]}
seed: 11
cluster:
  nodes: 1
  replication: {n: 1}
  engine: {lsm: {sync: never, memtable_mib: 1, cache_mib: 16}}
workload:
  base: a
  proportions: {read: 0.25, update: 0.75}
  request_distribution: uniform
  field_count: 1
  field_length: 1000
records: 30000
load: {mode: closed, outstanding: 16}
# `measure_s` is only a time limit here.
phases: {settle_s: 0.3, warm_up_s: 0, measure_s: 60}
measure: [storage]
repeats: 4
retry_disturbed: 1
matrix:
  operations: [100000]
  strategies.compaction:
    - leveled: {level_ratio: 2, base_mib: 4, table_mib: 1}
    - leveled: {level_ratio: 4, base_mib: 4, table_mib: 1}
    - leveled: {level_ratio: 10, base_mib: 4, table_mib: 1}
    - size_tiered: {min_threshold: 2, min_run_mib: 0, table_mib: 1}
    - size_tiered: {min_threshold: 3, min_run_mib: 0, table_mib: 1}
    - size_tiered: {min_threshold: 6, min_run_mib: 0, table_mib: 1}
    - lazy_leveled: {size_ratio: 2, table_mib: 1}
    - lazy_leveled: {size_ratio: 4, table_mib: 1}
    - lazy_leveled: {size_ratio: 8, table_mib: 1}
