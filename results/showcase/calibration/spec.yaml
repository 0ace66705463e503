name: calibration
question: How close are simulated results to measured ones?
seed: 1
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
      phi_accrual:
        distribution: exponential
        threshold: 4.0
        suspect_threshold: 3.0
        window: 1000
        first_interval_ms: 200
        min_interval_ms: 100
        max_interval_ms: 2000
        min_deviation_ms: 100
    handoff:
      coordinator:
        window_ms: 10800000
    repair:
      merkle:
        depth: 16
        interval_ms: 60000
  engine: memory
  timing:
    read_timeout_ms: 5000
    write_timeout_ms: 2000
    hedge_ms: 50
    heartbeat_interval_ms: 200
    heartbeat_peers: 32
    failed_after_ms: 600000
    judge_interval_ms: 5
    pause_guard_intervals: 1
    gossip_interval_ms: 500
    max_clock_drift_ms: 10000
    tombstone_grace_ms: 3600000
  limits:
    key_bytes: 256
    value_bytes: 1048576
    in_flight: 65536
    key_requests_per_s: 0
    disk_reserve_mib: 256
    hints_mib: 1024
    stream_kib_per_s: 51200
network:
  delay: exponential(100us)
  loss: 0.0
  duplicate: 0.0
  ordered: true
  reorder: 0.0
workload:
  base: a
  field_count: 1
  field_length: 100
records: 100
load:
  mode: open
  rate: 1000.0
  arrival: poisson
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 1.0
  warm_up_s: 8.0
  measure_s: 57.0
matrix:
  backend:
  - processes
  - simulation
  quorum:
  - - 1
    - 1
  - - 1
    - 2
  - - 2
    - 2
repeats: 1
retry_disturbed: 2
targets: []
faults:
- kill:
    node: 3
    at_s: 1.0
    restart_after_s: 3.0
    every_s: 7.0
    jitter_s: 0.2
measure:
- messages
- staleness
- detection
figures:
- "y":
  - messages_per_operation
  - bytes_per_operation
  - detection_time_s
  - stale_reads
  by:
  - backend
