# Question: what does it cost to find a few differing keys among a million?
#
# Two nodes hold every key. One is down for ten seconds while clients update about 1, 100 or 10,000
# keys. Hints are disabled and reads contact one replica, so only anti-entropy, every ten seconds,
# can repair it.
#
# A Merkle tree of depth 15, as in Cassandra, sends 1 KB, 54 KB and 1.35 MB to locate these
# differences, then 31, 3,000 and 263,000 records (Yang et al., SIGCOMM 2024). quorate uses depth 16
# and exchanges per-record hashes for differing leaves, so it sends only the records that differ.
#
# Expected: bytes and records grow with the number of differences and do not exceed those figures.
name: anti_entropy
question: What does it cost to find a few differing keys among a million?
answer: {lowest: comparison_bytes}
seed: 53
cluster:
  nodes: 2
  replication: {n: 2, r: 1, w: 1}
  engine: {lsm: {sync: never}}
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 20, gossip_interval_ms: 100}
  strategies:
    detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 300, down_after_ms: 600}}
    handoff: none
    repair: {merkle: {interval_ms: 10000}}
workload:
  base: c
  proportions: {update: 1}
  request_distribution: uniform
  field_count: 1
  field_length: 100
  later: [{from_s: 10, proportions: {read: 1}}]
records: 1000000
load: {mode: open}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 40}
measure: [repair]
faults:
  - kill: {node: 2, at_s: 0, restart_after_s: 11}
matrix:
  rate: [0.2, 10, 1000]
figures:
  - {x: differing_keys, y: [comparison_bytes, repaired_records]}
