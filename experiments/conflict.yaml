# Question: when clients add to a shared count, which resolver loses updates, and what do the
# others cost?
#
# Each client reads one of 20 counts and adds 1. With `crdt` it sends an increment. With `lww` and
# `vector_clock` the value holds a tally per client, which lets a client merge siblings. An addition
# is lost if the count at the end does not descend from it.
#
# Expected: `lww` keeps one of several concurrent writes, so it loses more updates as clients are
# added. `vector_clock` loses none, but its siblings and metadata grow with concurrency. The counter
# loses none, has no siblings, and keeps a fixed amount of metadata per replica.
name: conflict
question: Which resolver keeps every update to a shared count, with the fewest siblings?
answer: {lowest: siblings_per_read, where: no_lost_updates}
seed: 19
cluster:
  nodes: 3
  engine: {lsm: {sync: never}}
workload: shared_count
records: 20
load: {mode: closed}
phases: {settle_s: 0, warm_up_s: 0.3, measure_s: 2}
measure: [promises]
repeats: 4
retry_disturbed: 0
matrix:
  outstanding: [2, 8, 32]
  strategies.conflict: [lww, vector_clock, {crdt: {type: g_counter}}]
figures:
  - title: Lost updates, and the cost of preventing them
    x: outstanding
    y: [lost_updates_share, siblings_per_read, metadata_bytes, rate]
    by: conflict
    rename: {crdt type g_counter: crdt (g_counter)}
