name: detection
question: At an equal false-positive rate, which detector notices a crash soonest?
answer:
  tradeoff:
  - mistakes_per_peer_hour
  - detection_time_s
  where: targets
seed: 3
backend: processes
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
  engine: memory
  timing:
    read_timeout_ms: 5000
    write_timeout_ms: 2000
    hedge_ms: 50
    heartbeat_interval_ms: 100
    heartbeat_peers: 32
    failed_after_ms: 600000
    judge_interval_ms: 10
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
  warm_up_s: 0.5
  measure_s: 320.0
matrix:
  backend:
  - simulation
  - processes:
      measure_s: 16
      repeats: 1
      only:
      - strategies.detection=heartbeat down_after_ms 130
      - strategies.detection=phi_accrual threshold 0.56, distribution exponential
      - strategies.detection=phi_accrual threshold 2, distribution normal
      - strategies.detection=nfd_e margin_ms 30
      - strategies.detection=swim suspicion_periods 1
  faults:
  - steady:
    - kill:
        node: 1
        at_s: 5
        restart_after_s: 2
        every_s: 8
        jitter_s: 0.1
    - link:
        delay: exponential(10ms)
        at_s: 0
  - jittery:
    - kill:
        node: 1
        at_s: 5
        restart_after_s: 2
        every_s: 8
        jitter_s: 0.1
    - link:
        delay: exponential(10ms)
        at_s: 0
    - link:
        to: 5
        delay: exponential(50ms)
        at_s: 0
  strategies.detection:
  - heartbeat:
      down_after_ms: 115
      suspect_after_ms: 110
      interval_ms: 100
  - heartbeat:
      down_after_ms: 130
      suspect_after_ms: 110
      interval_ms: 100
  - heartbeat:
      down_after_ms: 150
      suspect_after_ms: 110
      interval_ms: 100
  - heartbeat:
      down_after_ms: 175
      suspect_after_ms: 110
      interval_ms: 100
  - heartbeat:
      down_after_ms: 220
      suspect_after_ms: 110
      interval_ms: 100
  - heartbeat:
      down_after_ms: 270
      suspect_after_ms: 110
      interval_ms: 100
  - heartbeat:
      down_after_ms: 350
      suspect_after_ms: 110
      interval_ms: 100
  - phi_accrual:
      threshold: 0.5
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 0.56
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 0.65
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 0.75
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 0.95
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 1.15
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 1.5
      distribution: exponential
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 1
      distribution: normal
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 2
      distribution: normal
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 4
      distribution: normal
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 6
      distribution: normal
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 10
      distribution: normal
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - phi_accrual:
      threshold: 16
      distribution: normal
      suspect_threshold: 0.5
      first_interval_ms: 100
      min_deviation_ms: 10
  - nfd_e:
      margin_ms: 15
      interval_ms: 100
  - nfd_e:
      margin_ms: 30
      interval_ms: 100
  - nfd_e:
      margin_ms: 50
      interval_ms: 100
  - nfd_e:
      margin_ms: 75
      interval_ms: 100
  - nfd_e:
      margin_ms: 120
      interval_ms: 100
  - nfd_e:
      margin_ms: 250
      interval_ms: 100
  - swim:
      suspicion_periods: 0
      period_ms: 100
      ping_timeout_ms: 40
  - swim:
      suspicion_periods: 1
      period_ms: 100
      ping_timeout_ms: 40
  - swim:
      suspicion_periods: 2
      period_ms: 100
      ping_timeout_ms: 40
  - swim:
      suspicion_periods: 4
      period_ms: 100
      ping_timeout_ms: 40
repeats: 5
retry_disturbed: 0
targets: []
faults: []
measure:
- detection
figures:
- kind: tradeoff
  x: mistakes_per_peer_hour
  "y":
  - detection_time_s
  y_scale: log
  height_cm: 11.0
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":0.56,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"nfd_e":{"interval_ms":100,"margin_ms":30,"window":32,"silence_ms":10000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":10.0,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":2.0,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"nfd_e":{"interval_ms":100,"margin_ms":75,"window":32,"silence_ms":10000}}
# matrix.strategies.detection with its defaults: {"nfd_e":{"interval_ms":100,"margin_ms":50,"window":32,"silence_ms":10000}}
# matrix.strategies.detection with its defaults: {"swim":{"period_ms":100,"ping_timeout_ms":40,"helpers":3,"suspicion_periods":1,"round_robin":true,"lifeguard":false,"silence_ms":30000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":0.5,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"nfd_e":{"interval_ms":100,"margin_ms":120,"window":32,"silence_ms":10000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":0.95,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"swim":{"period_ms":100,"ping_timeout_ms":40,"helpers":3,"suspicion_periods":0,"round_robin":true,"lifeguard":false,"silence_ms":30000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":6.0,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"swim":{"period_ms":100,"ping_timeout_ms":40,"helpers":3,"suspicion_periods":4,"round_robin":true,"lifeguard":false,"silence_ms":30000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":1.15,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":1.5,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":16.0,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":0.75,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"nfd_e":{"interval_ms":100,"margin_ms":15,"window":32,"silence_ms":10000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"exponential","threshold":0.65,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"swim":{"period_ms":100,"ping_timeout_ms":40,"helpers":3,"suspicion_periods":2,"round_robin":true,"lifeguard":false,"silence_ms":30000}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":4.0,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"phi_accrual":{"distribution":"normal","threshold":1.0,"suspect_threshold":0.5,"window":1000,"first_interval_ms":100,"min_interval_ms":100,"max_interval_ms":2000,"min_deviation_ms":10}}
# matrix.strategies.detection with its defaults: {"nfd_e":{"interval_ms":100,"margin_ms":250,"window":32,"silence_ms":10000}}
