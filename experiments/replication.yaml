# Question: what does each way to replicate cost, and what does it give up?
#
# Three nodes hold all keys, and reads ask two. Writes wait for one replica (asynchronous), for a
# quorum, for all (synchronous), or use Paxos. A write takes 20 ms on average to reach a replica.
# One node is killed, and returns with an empty disk.
#
# Expected: W = 1 writes fastest, but has stale reads and loses writes with the disk. W = 3 refuses
# all writes while the node is away. Without blocking read repair, reads never wait for a write,
# but can go back to an older value. Paxos ignores that setting, and pays only in latency.
name: replication
question: What does each way to replicate cost, and what does it give up?
answer: {lowest: write.p50, where: [durability, fresh_reads, "failed < 1%"]}
for_each: read_repair
seed: 47
draw_rings: true
cluster:
  nodes: 3
  timing: {write_timeout_ms: 1000, heartbeat_interval_ms: 200, gossip_interval_ms: 200}
workload: {base: a, field_count: 1, field_length: 100}
records: 10000
load: {mode: open, rate: 4000, arrival: poisson}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 4.5}
measure: [promises]
faults:
  - link: {messages: write, delay: exponential(20ms), ordered: false, at_s: 0}
  - kill: {node: 3, at_s: 3, restart_after_s: 0.5, loses_disk: true}
repeats: 3
matrix:
  cluster:
    - one: {replication: {w: 1}}
    - quorum: {}
    - all: {replication: {w: 3}}
    - paxos: {replication: {linearizable: [user]}}
  replication.read_repair: [blocking, background, none]
figures:
  - title: Four ways to replicate, with one disk lost
    x: cluster
    y: [write.p50, write.failed, stale_reads, lost_writes]
    where: read_repair=blocking
    rename: {one: W = 1, quorum: W = 2, all: W = 3, paxos: Paxos}
  - name: repair
    title: Read repair with R = W = 2
    x: read_repair
    y: [read.p99, broken_linearizability]
    where: cluster=quorum
    rename: {read_repair none: none}
