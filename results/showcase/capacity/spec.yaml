name: capacity
question: What is the highest rate with p99 below 10 ms, for each quorum?
answer:
  highest: rate
  where: targets
seed: 53
backend: simulation
cluster:
  nodes: 3
  data_centers: 1
  threads: 1
  cpu_us_per_message: 200
  fresh: per_trial
  replication:
    "n": 3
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
      sync: always
      sync_interval_ms: 100
      memtable_mib: 64
      memtables: 3
      wal_segment_mib: 16
      wal_spares: 6
      block_kib: 4
      block_hash_index: true
      bloom_bits: 10
      monkey: false
      cache_mib: 64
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
network:
  delay: uniform(100us, 300us)
  loss: 0.0
  duplicate: 0.0
  ordered: true
  reorder: 0.0
workload:
  base: a
  field_count: 1
  field_length: 100
records: 2000
load:
  mode: open
  arrival: poisson
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.0
  warm_up_s: 0.5
  measure_s: 3.0
matrix:
  quorum:
  - - 1
    - 1
  - - 1
    - 3
  - - 2
    - 2
  - - 3
    - 1
  - - 3
    - 3
repeats: 5
retry_disturbed: 2
targets:
- kind: read
  percentile: 99.0
  below_ms: 10.0
- kind: write
  percentile: 99.0
  below_ms: 10.0
faults: []
for_each: quorum
search:
  min_rate: 10.0
  max_rate: null
  precision: 0.05
