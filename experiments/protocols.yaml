# Question: how fast is each of quorate's protocols for 64 clients, beside a durable Redis Cluster?
#
# Every write is fsynced on two servers before it is acknowledged; Redis runs with `appendfsync
# always` and `WAITAOF 1 1`. Over HTTP and with `pipeline: false`, each request in flight has its
# own connection. The client library batches requests on one connection per node.
#
# The first Redis Cluster matches `resp`: the same client, and three copies, which takes nine
# servers. The second favours Redis: two copies on six servers, and pipelined reads. Both read one
# copy from memory and never rewrite their log, whereas quorate reads two copies and compacts.
#
# Expected: the client library is fastest, then the Redis protocol, then HTTP. Redis Cluster spreads
# its writes over more logs, so fewer of them share an fsync.
name: protocols
question: How fast is each of quorate's protocols for 64 clients, beside a durable Redis Cluster?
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
    - resp: {pipeline: false}
    - http
    - redis_cluster: {replicas: 2, wait_replicas: 1, wait_aof: true, pipeline: false}
    - redis_cluster: {replicas: 1, wait_replicas: 1, wait_aof: true}
figures:
  - {kind: bars, y: rate}
