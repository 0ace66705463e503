# Question: how evenly does each partitioning spread the data, and what does a join cost?
#
# A ninth node joins eight under load. Balance is the mean share of a node divided by the largest
# share, counting all three replicas: 1 is even. Each trial draws a new ring.
#
# Expected: more tokens or more slots per node give better balance. `balance: all` deals every
# replica evenly, so 256 slots are enough. Each strategy moves about a ninth of the replicas; with few
# vnodes that share varies from ring to ring. `maglev`, `copysets` and `bounded_load` move more.
# `loss_chance` is the share of all triples of nodes that hold every copy of some range. Only
# `copysets` keeps it low, but eight nodes do not divide into sets of three, so one has twice the data.
# `quorate cluster plan` previews a join or a leave of a running cluster.
# Duration: up to 8 minutes.
name: partitioning
question: Which partitioning spreads data most evenly, and what does a join cost?
answer: {highest: balance}
seed: 31
cluster:
  nodes: 8
  replication: {n: 3}
  engine: {lsm: {sync: never}}
  # A join waits for `write_timeout_ms` and for some rounds of gossip.
  timing: {write_timeout_ms: 1000, heartbeat_interval_ms: 200, gossip_interval_ms: 100}
workload: {base: a, request_distribution: uniform, field_count: 1, field_length: 1000}
records: 5000
load: {mode: open, rate: 1000, arrival: poisson}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 8}
faults:
  - join: {at_s: 0.2}
repeats: 5
retry_disturbed: 0
matrix:
  strategies.partitioning:
    - vnodes: {per_node: 16}
    - vnodes: {per_node: 256}
    - hash_slots: {slots: 256}
    - hash_slots: {slots: 16384}
    - hash_slots: {slots: 256, balance: all}
    - maglev: {entries: 809}
    - copysets: {scatter_width: 2, slots: 512}
    - bounded_load: {epsilon_percent: 5}
figures:
  - title: Balance and the cost of a join
    y: [balance, moved_share, streamed_mib, moving_p99_ms]
    rename:
      vnodes per_node 16: 16 vnodes
      vnodes per_node 256: 256 vnodes
      hash_slots slots 256: 256 slots
      hash_slots slots 256, balance all: 256 slots, balanced
      hash_slots slots 16384: 16,384 slots
      maglev: maglev, 809 entries
      copysets: copysets, width 2
      bounded_load: bounded_load, 5 %
