# Question: what does each compaction strategy write, read and store, and what do clients notice?
#
# Three nodes hold every record. Half of the operations are updates, half are reads, with uniform and
# with skewed keys. Memtables and tables are small, so that a trial of less than a minute writes
# hundreds of tables, as a large store does in days.
#
# Expected: leveled compaction writes most and wastes the least space; size-tiered compaction is the
# opposite. RocksDB (Dong et al., FAST 2021, Table 3) wrote 16.07 bytes per byte and wasted 9.5 % of
# the space with leveled, 4.8 bytes and 45.5 % with tiered compaction. That store was larger, so
# compare the ratio of 3.35, not the values. Lazy leveling lies between them (Dayan, Idreos, SIGMOD
# 2018). Skewed updates cost less with every strategy, because most of them meet in a memtable.
#
# Each node needs about 200 memtables of records. With fewer there are too few levels, and the tables
# on level 0 and in running jobs are too large a share of the space. The trial lasts 42 s because
# size-tiered compaction now and then merges everything, and one such merge more or less decides the
# result of a shorter trial. The run takes a quarter of an hour; `--only workload=uniform` halves that.
#
# To compare with a model in which compaction takes no time, run `quorate compaction --records 200000
# --operations 300000 --key-bytes 24 --value-bytes 1029 --memtable-mib 1 --distribution uniform`.
name: compaction
question: What does each compaction strategy write, read and hold?
answer: {lowest: write_amplification}
seed: 11
cluster:
  nodes: 3
  replication: {n: 3, r: 1, w: 2}
  # The log is written through, but nobody waits for the disk: the tables are what is measured.
  engine: {lsm: {sync: never, memtable_mib: 1, cache_mib: 32}}
workload: {base: a, field_count: 1, field_length: 1000}
records: 200000
load: {mode: closed, outstanding: 64}
phases: {settle_s: 1, warm_up_s: 3, measure_s: 42}
measure: [storage]
repeats: 2
matrix:
  strategies.compaction:
    - {leveled: {base_mib: 4, table_mib: 1, level_ratio: 10}}
    - {size_tiered: {table_mib: 1, min_run_mib: 0}}
    - {lazy_leveled: {table_mib: 1}}
    - {unified: {base_mib: 1, table_mib: 1}}
  workload:
    - {name: uniform, base: a, request_distribution: uniform, field_count: 1, field_length: 1000}
    - {name: zipfian, base: a, field_count: 1, field_length: 1000}
