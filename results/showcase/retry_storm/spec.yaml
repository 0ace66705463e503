name: retry_storm
question: Which retry strategy lets goodput recover after one short slowdown?
answer:
  highest: goodput@16-20s
  where: failed@16-20s < 5%
seed: 67
backend: processes
cluster:
  nodes: 3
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
      sync: never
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
  proportions:
    update: 1
  request_distribution: uniform
  field_count: 1
  field_length: 1000
records: 1000
load:
  mode: open
  rate: 250.0
  arrival: poisson
  connections: 1
  route: replica
  context: none
  timeout_ms: 200
  propagate_timeout: false
phases:
  settle_s: 0.0
  warm_up_s: 0.0
  measure_s: 20.0
matrix:
  backend:
  - simulation
  - processes
  load.retry:
  - none
  - fixed
  - exponential
  - budget
repeats: 3
retry_disturbed: 2
draw_rings: true
targets: []
faults:
- disk:
    node: dc1
    bytes_per_s: 500000
    full: false
    errors: 0.0
    ignores_syncs: false
    at_s: 0.0
    for_s: 4.0
- disk:
    node: dc1
    bytes_per_s: 170000
    full: false
    errors: 0.0
    ignores_syncs: false
    at_s: 4.0
    for_s: 2.0
- disk:
    node: dc1
    bytes_per_s: 500000
    full: false
    errors: 0.0
    ignores_syncs: false
    at_s: 6.0
figures:
- x: second
  "y":
  - rate
  by:
  - backend
  panels:
  - retry
  rename:
    budget: Retry budget
    disk throttled dc1: ""
    "disk throttled dc1 #2": slow disks
    "disk throttled dc1 #3": ""
    exponential: Exponential backoff
    fixed: Fixed pause
    processes: real processes
    retry none: No retries
    simulation: simulated
  y_label: goodput (op/s)
  title: Goodput after a short slowdown
tolerance: 0.2
