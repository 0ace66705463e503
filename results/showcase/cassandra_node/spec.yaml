name: cassandra_node
question: How do one quorate node and one Cassandra node compare?
answer:
  cheapest: cpu_us_per_op
  where: failed < 0.1%
seed: 29
backend: processes
cluster:
  nodes: 1
  data_centers: 1
  threads: 1
  fresh: when_needed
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
      sync: always
      sync_interval_ms: 10000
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
    memory_mib: 1536
workload: a
records: 100000
load:
  mode: open
  arrival: constant
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.5
  warm_up_s: 1.0
  measure_s: 10.0
matrix:
  engine.lsm.sync:
  - always
  - interval
  target:
  - quorate
  - cassandra
  workload:
  - a
  - b
  - c
  load:
  - rate: 500
  - mode: closed
    outstanding: 4
  - mode: closed
    outstanding: 16
  - mode: closed
    outstanding: 64
repeats: 3
order: listed
retry_disturbed: 0
targets: []
faults: []
only:
- engine.lsm.sync=always
- workload=a
- workload=c
- mode=closed
measure:
- storage
figures:
- x: rate
  "y":
  - read.p99
  - write.p99
  by:
  - target
  - metric
  panels:
  - workload
  - sync
  where:
  - mode=closed
  x_scale: log
  y_scale: log
  rename:
    cassandra: Cassandra
    ycsb_a: YCSB A
    ycsb_b: YCSB B
    ycsb_c: YCSB C
  y_label: p99 (ms)
  title: Latency against throughput
  columns: 1
- name: cpu
  x: rate
  "y":
  - cpu_us_per_op
  by:
  - target
  panels:
  - workload
  - sync
  x_scale: log
  y_scale: log
  rename:
    cassandra: Cassandra
    closed: closed loop
    open: open loop
    ycsb_a: YCSB A
    ycsb_b: YCSB B
    ycsb_c: YCSB C
- name: footprint
  "y":
  - disk_mib
  - gc_pause_share
  where:
  - outstanding=64
prime_s: 900.0
for_each: sync
# matrix.target with its defaults: {"cassandra":{"servers":[],"keyspace":"quorate","user":"","password_file":"","tls_ca":"","timestamps":"client","home":"","config":{},"jvm_options":[]}}
