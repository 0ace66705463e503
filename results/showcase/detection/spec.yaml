name: detection
question: >-
  Which detector notices a death soonest, if it may be wrong once an hour per
  peer?
answer:
  lowest: detection_time_s
  where: mistakes_per_peer_hour < 1
seed: 3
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
    judge_interval_ms: 10
    pause_guard_intervals: 1
    gossip_interval_ms: 10000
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
  delay: exponential(20ms)
  loss: 0.0
  duplicate: 0.0
  ordered: true
  reorder: 0.0
workload: a
records: 1000
load:
  mode: none
  arrival: constant
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.0
  warm_up_s: 60.0
  measure_s: 3000.0
matrix:
  network.loss:
  - 0
  - 0.01
  - 0.05
  strategies.detection:
  - heartbeat:
      suspect_after_ms: 1000
      down_after_ms: 1050
  - heartbeat:
      suspect_after_ms: 1000
      down_after_ms: 1200
  - heartbeat:
      suspect_after_ms: 1000
      down_after_ms: 1500
  - heartbeat:
      suspect_after_ms: 1000
      down_after_ms: 2500
  - heartbeat:
      suspect_after_ms: 1000
      down_after_ms: 3000
  - heartbeat:
      suspect_after_ms: 1000
      down_after_ms: 3500
  - phi_accrual:
      threshold: 1
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: exponential
  - phi_accrual:
      threshold: 2
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: exponential
  - phi_accrual:
      threshold: 4
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: exponential
  - phi_accrual:
      threshold: 8
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: exponential
  - phi_accrual:
      threshold: 12
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: exponential
  - phi_accrual:
      threshold: 16
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: exponential
  - phi_accrual:
      threshold: 1
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: normal
  - phi_accrual:
      threshold: 2
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: normal
  - phi_accrual:
      threshold: 4
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: normal
  - phi_accrual:
      threshold: 8
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: normal
  - phi_accrual:
      threshold: 12
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: normal
  - phi_accrual:
      threshold: 16
      suspect_threshold: 0.5
      window: 50
      max_interval_ms: 10000
      distribution: normal
repeats: 5
retry_disturbed: 2
targets: []
faults:
- kill:
    node: 1
    at_s: 10.0
    restart_after_s: 45.0
    every_s: 100.0
    jitter_s: 1.0
measure:
- detection
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":8.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":12.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"heartbeat":{"interval_ms":1000,"suspect_after_ms":1000,"down_after_ms":1050}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":16.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"heartbeat":{"interval_ms":1000,"suspect_after_ms":1000,"down_after_ms":2500}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":16.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"heartbeat":{"interval_ms":1000,"suspect_after_ms":1000,"down_after_ms":3000}}
# matrix.strategies.detection with its defaults: {"heartbeat":{"interval_ms":1000,"suspect_after_ms":1000,"down_after_ms":3500}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":2.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"heartbeat":{"interval_ms":1000,"suspect_after_ms":1000,"down_after_ms":1500}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":1.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":4.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":1.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":2.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":12.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":8.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":4.0,"suspect_threshold":0.5,"window":50,"first_interval_ms":1000,"min_interval_ms":100,"max_interval_ms":10000,"min_deviation_ms":100}}
# matrix.strategies.detection with its defaults: {"heartbeat":{"interval_ms":1000,"suspect_after_ms":1000,"down_after_ms":1200}}
