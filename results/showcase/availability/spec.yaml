name: availability
question: Are 99.99 % of the requests served if a node crashes every ten minutes?
answer:
  lowest: write.p99
  where:
  - durability
  - failed < 0.01%
seed: 59
backend: simulation
cluster:
  nodes: 5
  data_centers: 1
  threads: 1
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
workload:
  base: a
  request_distribution: uniform
  field_count: 1
  field_length: 100
records: 10000
load:
  mode: open
  rate: 200.0
  arrival: poisson
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.0
  warm_up_s: 2.0
  measure_s: 3000.0
matrix:
  quorum:
  - - 2
    - 2
  - - 1
    - 3
repeats: 3
retry_disturbed: 2
draw_rings: true
targets: []
faults:
- kill:
    node: 1
    at_s: 300.0
    restart_after_s: 120.0
- kill:
    node: 2
    at_s: 900.0
    restart_after_s: 120.0
- kill:
    node: 3
    at_s: 1500.0
    restart_after_s: 120.0
- kill:
    node: 4
    at_s: 2100.0
    restart_after_s: 120.0
- kill:
    node: 5
    at_s: 2700.0
    restart_after_s: 120.0
measure:
- promises
figures:
- "y":
  - failed
  - lost_writes
  - longest_outage_s
  - write.p99
  title: Availability while nodes crash in turn
