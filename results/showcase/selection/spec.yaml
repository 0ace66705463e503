name: selection
question: Which replica selection keeps the tail of reads short?
answer:
  lowest: read.p99
  where: targets
seed: 43
backend: simulation
cluster:
  nodes: 3
  data_centers: 1
  locations:
  - home
  - second
  - third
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
  delay: uniform(100us, 300us)
  loss: 0.0
  duplicate: 0.0
  ordered: true
  reorder: 0.0
disk:
  commit: constant(150us)
  read: exponential(100us)
workload:
  base: c
  request_distribution: uniform
  field_count: 1
  field_length: 100
records: 2000
load:
  mode: open
  rate: 1000.0
  arrival: poisson
  connections: 1
  route: replica
  data_center: home
  context: none
phases:
  settle_s: 0.0
  warm_up_s: 2.0
  measure_s: 40.0
matrix:
  links:
  - home-second: 0ms
    home-third: 0ms
  - home-second: 10ms
    home-third: 40ms
  faults:
  - healthy: []
  - slow_replica:
    - disk:
        node: 2
        slow: constant(20ms)
        at_s: 4
        for_s: 2
    - disk:
        node: 2
        slow: constant(20ms)
        at_s: 14
        for_s: 2
    - disk:
        node: 2
        slow: constant(20ms)
        at_s: 24
        for_s: 2
    - disk:
        node: 2
        slow: constant(20ms)
        at_s: 34
        for_s: 2
  - busy_disks:
    - disk:
        node: 2
        slow: exponential(0.8ms)
        at_s: 0
    - disk:
        node: 3
        slow: exponential(0.8ms)
        at_s: 0
  strategies.selection:
  - local_first
  - random
  - nearest
  - c3
  - two_choices
  - hedged:
      percentile: 95
  - hedged:
      percentile: 70
repeats: 5
retry_disturbed: 2
draw_rings: true
targets: []
faults: []
serial_reads: true
figures:
- x: selection
  "y":
  - read.p99
  - read.p99.9
  by:
  - faults
  panels:
  - links
  rename:
    busy_disks: busy disks
    healthy: idle disks
    hedged percentile 70: hedged at p70
    hedged percentile 95: hedged at p95
    "home-second 0ms, home-third 0ms": Equal sites
    "home-second 10ms, home-third 40ms": Sites at 10 and 40 ms
    slow_replica: one slow disk
  title: The tail of reads by replica selection
for_each:
- links
- faults
tolerance: 0.05
