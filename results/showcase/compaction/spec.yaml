name: compaction
question: At equal space amplification, which compaction strategy writes least?
answer:
  tradeoff:
  - space_amplification
  - write_amplification
  where: targets
seed: 11
backend: processes
cluster:
  nodes: 1
  data_centers: 1
  threads: 1
  fresh: per_trial
  replication:
    "n": 1
    r: quorum
    w: quorum
    read_fanout: needed
    sloppy: false
    remove_failed: false
    linearizable: []
  strategies:
    partitioning:
      vnodes:
        per_node: 16
        seed: 0
    conflict: lww
    compaction:
      leveled:
        level0_tables: 4
        level0_wait: 2
        base_mib: 512
        level_ratio: 10
        table_mib: 16
        levels: 7
        tombstone_share: 0.5
        expired_share: 0.5
    detection:
      heartbeat:
        interval_ms: 1000
        suspect_after_ms: 2000
        down_after_ms: 3000
    handoff:
      coordinator:
        window_ms: 10800000
    repair:
      merkle:
        depth: 16
        interval_ms: 60000
  engine:
    lsm:
      sync: never
      sync_interval_ms: 100
      memtable_mib: 1
      memtables: 3
      wal_segment_mib: 16
      wal_spares: 6
      block_kib: 4
      block_hash_index: true
      bloom_bits: 10
      monkey: false
      cache_mib: 16
      pin_index: false
      compression: none
      background_nice: 10
      compaction_threads: 2
      compaction_mib_per_s: 0
      spare_tables_mib: 1024
      separate_values_kib: 0
  timing:
    read_timeout_ms: 5000
    write_timeout_ms: 2000
    hedge_ms: 50
    heartbeat_interval_ms: 1000
    heartbeat_peers: 32
    failed_after_ms: 600000
    judge_interval_ms: 100
    pause_guard_intervals: 1
    gossip_interval_ms: 1000
    max_clock_drift_ms: 10000
    tombstone_grace_ms: 3600000
  limits:
    key_bytes: 256
    value_bytes: 1048576
    in_flight: 65536
    key_requests_per_s: 0
    disk_reserve_mib: 256
    hints_mib: 1024
    stream_kib_per_s: 2097152
workload:
  base: a
  proportions:
    read: 0.25
    update: 0.75
  request_distribution: uniform
  field_count: 1
  field_length: 1000
records: 30000
load:
  mode: closed
  outstanding: 16
  arrival: constant
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.3
  warm_up_s: 0.0
  measure_s: 60.0
matrix:
  operations:
  - 100000
  strategies.compaction:
  - leveled:
      level_ratio: 2
      base_mib: 4
      table_mib: 1
  - leveled:
      level_ratio: 4
      base_mib: 4
      table_mib: 1
  - leveled:
      level_ratio: 10
      base_mib: 4
      table_mib: 1
  - size_tiered:
      min_threshold: 2
      min_run_mib: 0
      table_mib: 1
  - size_tiered:
      min_threshold: 3
      min_run_mib: 0
      table_mib: 1
  - size_tiered:
      min_threshold: 6
      min_run_mib: 0
      table_mib: 1
  - lazy_leveled:
      size_ratio: 2
      table_mib: 1
  - lazy_leveled:
      size_ratio: 4
      table_mib: 1
  - lazy_leveled:
      size_ratio: 8
      table_mib: 1
repeats: 4
retry_disturbed: 1
targets: []
faults: []
measure:
- storage
# matrix.strategies.compaction with its defaults: {"leveled":{"level0_tables":4,"level0_wait":2,"base_mib":4,"level_ratio":4,"table_mib":1,"levels":7,"tombstone_share":0.5,"expired_share":0.5}}
# matrix.strategies.compaction with its defaults: {"leveled":{"level0_tables":4,"level0_wait":2,"base_mib":4,"level_ratio":2,"table_mib":1,"levels":7,"tombstone_share":0.5,"expired_share":0.5}}
# matrix.strategies.compaction with its defaults: {"size_tiered":{"min_threshold":2,"max_threshold":32,"bucket_low":0.5,"bucket_high":1.5,"min_run_mib":0,"table_mib":1}}
# matrix.strategies.compaction with its defaults: {"size_tiered":{"min_threshold":3,"max_threshold":32,"bucket_low":0.5,"bucket_high":1.5,"min_run_mib":0,"table_mib":1}}
# matrix.strategies.compaction with its defaults: {"leveled":{"level0_tables":4,"level0_wait":2,"base_mib":4,"level_ratio":10,"table_mib":1,"levels":7,"tombstone_share":0.5,"expired_share":0.5}}
# matrix.strategies.compaction with its defaults: {"size_tiered":{"min_threshold":6,"max_threshold":32,"bucket_low":0.5,"bucket_high":1.5,"min_run_mib":0,"table_mib":1}}
