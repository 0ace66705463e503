name: fan_out
question: >-
  How does the tail of reads grow with their number of keys, and does hedging
  help?
answer:
  lowest: read.p99
  where: targets
seed: 71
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
network:
  delay: constant(100us)
  loss: 0.0
  duplicate: 0.0
  ordered: true
  reorder: 0.0
disk:
  commit: constant(150us)
  read: pareto(200us, 1.3)
workload:
  base: c
  request_distribution: uniform
  field_count: 1
  field_length: 100
records: 5000
load:
  mode: open
  rate: 200.0
  arrival: poisson
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.0
  warm_up_s: 0.5
  measure_s: 10.0
matrix:
  load.keys_per_read:
  - 1
  - 3
  - 10
  - 30
  - 100
  timing.hedge_ms:
  - 2
  - 1000
repeats: 5
retry_disturbed: 2
draw_rings: true
targets: []
faults: []
figures:
- x: keys_per_read
  "y":
  - read.p50
  - read.p99
  - tail_reads_share
  by:
  - hedge_ms
  rename:
    hedge_ms 1000: Not hedged
    hedge_ms 2: Hedged after 2 ms
  title: The tail of reads by their number of keys
