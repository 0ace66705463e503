name: partitioning
question: Which partitioning spreads data most evenly, and what does a join cost?
answer:
  highest: balance
  where: targets
seed: 31
backend: processes
cluster:
  nodes: 8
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
    write_timeout_ms: 1000
    hedge_ms: 50
    heartbeat_interval_ms: 200
    heartbeat_peers: 32
    failed_after_ms: 600000
    judge_interval_ms: 100
    pause_guard_intervals: 1
    gossip_interval_ms: 100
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
  field_length: 1000
records: 5000
load:
  mode: open
  rate: 1000.0
  arrival: poisson
  connections: 1
  route: replica
  context: none
phases:
  settle_s: 0.0
  warm_up_s: 0.5
  measure_s: 8.0
matrix:
  strategies.partitioning:
  - vnodes:
      per_node: 16
  - vnodes:
      per_node: 256
  - hash_slots:
      slots: 256
  - hash_slots:
      slots: 16384
  - hash_slots:
      slots: 256
      balance: all
  - maglev:
      entries: 809
  - copysets:
      scatter_width: 2
      slots: 512
  - bounded_load:
      epsilon_percent: 5
repeats: 3
retry_disturbed: 0
targets: []
faults:
- join:
    at_s: 0.2
figures:
- "y":
  - balance
  - moved_share
  - streamed_mib
  - moving_p99_ms
  rename:
    bounded_load: bounded_load, 5 %
    copysets: copysets, width 2
    hash_slots slots 16384: 16,384 slots
    hash_slots slots 256: 256 slots
    "hash_slots slots 256, balance all": 256 slots, balanced
    maglev: maglev, 809 entries
    vnodes per_node 16: 16 vnodes
    vnodes per_node 256: 256 vnodes
  title: Balance and the cost of a join
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":256,"hash_tags":true,"seed":2529881697}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":16384,"hash_tags":true,"seed":2740370992}}
# matrix.strategies.partitioning with its defaults: {"vnodes":{"per_node":16,"seed":2238917092}}
# matrix.strategies.partitioning with its defaults: {"vnodes":{"per_node":256,"seed":3985014266}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":256,"hash_tags":true,"seed":1500762343,"balance":"all"}}
# matrix.strategies.partitioning with its defaults: {"copysets":{"scatter_width":2,"slots":512,"seed":1342292948}}
# matrix.strategies.partitioning with its defaults: {"maglev":{"entries":809,"seed":28618963}}
# matrix.strategies.partitioning with its defaults: {"bounded_load":{"epsilon_percent":5,"slots":1024,"per_node":16,"seed":1490052457}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":16384,"hash_tags":true,"seed":1125649053}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":256,"hash_tags":true,"seed":479670636}}
# matrix.strategies.partitioning with its defaults: {"vnodes":{"per_node":256,"seed":343484387}}
# matrix.strategies.partitioning with its defaults: {"copysets":{"scatter_width":2,"slots":512,"seed":3459582665}}
# matrix.strategies.partitioning with its defaults: {"vnodes":{"per_node":16,"seed":1777434337}}
# matrix.strategies.partitioning with its defaults: {"bounded_load":{"epsilon_percent":5,"slots":1024,"per_node":16,"seed":3347175727}}
# matrix.strategies.partitioning with its defaults: {"maglev":{"entries":809,"seed":352737294}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":256,"hash_tags":true,"seed":1753711262,"balance":"all"}}
# matrix.strategies.partitioning with its defaults: {"vnodes":{"per_node":256,"seed":3413723322}}
# matrix.strategies.partitioning with its defaults: {"maglev":{"entries":809,"seed":2344263804}}
# matrix.strategies.partitioning with its defaults: {"copysets":{"scatter_width":2,"slots":512,"seed":3798145079}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":16384,"hash_tags":true,"seed":4025843656}}
# matrix.strategies.partitioning with its defaults: {"bounded_load":{"epsilon_percent":5,"slots":1024,"per_node":16,"seed":2505043144}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":256,"hash_tags":true,"seed":2876102143,"balance":"all"}}
# matrix.strategies.partitioning with its defaults: {"hash_slots":{"slots":256,"hash_tags":true,"seed":3230784773}}
# matrix.strategies.partitioning with its defaults: {"vnodes":{"per_node":16,"seed":3206308620}}
