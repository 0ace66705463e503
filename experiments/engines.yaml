# Question: how do an LSM tree, a B-tree and a hash index handle the same load?
#
# Three nodes hold every record. A write is acknowledged when it is on the disks of two. Each engine may
# keep only a part of its data in memory: of 15 MiB per node, 1 MiB in the memtable and 8 MiB in the
# cache. The hash index keeps all keys in memory and leaves values to the system's page cache, which
# the others use as well. Keys are uniform, so no engine gains from neighbouring keys.
#
# Expected: no engine is best at reads, updates and memory at once (Athanassoulis et al., "Designing
# Access Methods: The RUM Conjecture", EDBT 2016).
# * Updates are fastest with the hash index: it appends once and syncs one file. The LSM tree also
#   appends, but compactions take disk and cores. The B-tree is slowest: for a record of 150 bytes it
#   copies 4 KiB pages up to the root.
# * Reads differ less, because the page cache has what an engine does not cache. The B-tree should not
#   be slower than the LSM tree, which may have to look into several tables.
#
# Not measured: the memory for the keys of the hash index, and the bytes written. `measure: [storage]`
# counts tables, which only the LSM tree has.
name: engines
question: What do an LSM tree, a B-tree and a hash index make of the same load?
answer: {highest: rate}
seed: 19
cluster:
  nodes: 3
  replication: {n: 3, r: 1, w: 2}
workload: {base: a, field_count: 1, field_length: 100}
records: 100000
load: {mode: closed, outstanding: 64}
phases: {settle_s: 0.5, warm_up_s: 2, measure_s: 6}
repeats: 2
matrix:
  engine:
    - {lsm: {sync: always, memtable_mib: 1, cache_mib: 8}}
    - {btree: {sync: always, cache_mib: 8}}
    - {hash: {sync: always, file_mib: 4}}
  workload:
    - {name: reads, base: c, request_distribution: uniform, field_count: 1, field_length: 100}
    - {name: half, base: a, request_distribution: uniform, field_count: 1, field_length: 100}
    - name: updates
      base: a
      proportions: {read: 0, update: 1}
      request_distribution: uniform
      field_count: 1
      field_length: 100
