# Question: does the result of compaction.yaml hold for a hundred times the data?
#
# One node holds 3 GB in values of 10 KB, and each record is overwritten three times on average.
# Memtables and tables have their default sizes. The strategies have the same ratios and thresholds
# as in compaction.yaml.
#
# Expected: the same order as with 30 MB. Leveled compaction keeps the fewest old versions, and
# size-tiered compaction writes least.
#
# Duration: up to 90 minutes. A trial needs up to 12 GB of disk.
name: compaction_large
question: With 3 GB, which compaction strategy writes least at equal space amplification?
answer: {tradeoff: [space_amplification, write_amplification]}
seed: 11
cluster:
  nodes: 1
  replication: {n: 1}
  engine: {lsm: {sync: never}}
workload:
  base: a
  proportions: {read: 0.25, update: 0.75}
  request_distribution: uniform
  field_count: 1
  field_length: 10000
records: 300000
load: {mode: closed, outstanding: 16}
# `measure_s` is only a time limit here.
phases: {settle_s: 1, warm_up_s: 0, measure_s: 900}
measure: [storage]
repeats: 3
retry_disturbed: 0
matrix:
  operations: [1200000]
  strategies.compaction:
    - leveled: {level_ratio: 2}
    - leveled: {level_ratio: 4}
    - leveled: {level_ratio: 10}
    - size_tiered: {min_threshold: 2}
    - size_tiered: {min_threshold: 3}
    - size_tiered: {min_threshold: 6}
    - lazy_leveled: {size_ratio: 2}
    - lazy_leveled: {size_ratio: 4}
    - lazy_leveled: {size_ratio: 8}
