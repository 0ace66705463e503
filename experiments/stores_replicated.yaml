# Question: what throughput do quorate, Redis Cluster and etcd reach with three copies of each key?
#
# quorate, etcd and the first Redis Cluster acknowledge a write once two copies are fsynced. The
# second Redis Cluster runs as Redis usually does: it fsyncs every second and replicates
# asynchronously, so a crash can lose acknowledged writes. All its requests are pipelined, as are
# those of `resp`, which is quorate with the same Redis client.
#
# Redis Cluster needs nine servers, a primary and two replicas for each of three nodes. It reads one
# copy from memory and never rewrites its log, whereas quorate reads two copies and compacts.
#
# Expected: asynchronous Redis is fastest, because it waits for neither a disk nor a replica.
# quorate is the fastest of the durable stores, and etcd the slowest.
name: stores_replicated
question: What throughput do quorate, Redis Cluster and etcd reach with three copies of each key?
answer: {highest: rate, where: "failed < 0.1%"}
seed: 23
cluster:
  nodes: 3
  replication: {n: 3, r: 2, w: 2}
  engine: {lsm: {sync: always}}
workload: {base: a, field_count: 1, field_length: 100}
records: 100000
load: {mode: closed, outstanding: 64}
phases: {settle_s: 0.5, warm_up_s: 1, measure_s: 3.5}
repeats: 5
matrix:
  target:
    - quorate
    - resp
    - redis_cluster: {replicas: 2, wait_replicas: 1, wait_aof: true}
    - redis_cluster: {replicas: 2, sync: interval}
    - etcd
figures:
  - {kind: bars, y: rate}
