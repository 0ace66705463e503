# Question: what does a durable operation cost in quorate, Redis and etcd?
#
# Each store runs one server, fsyncs before acknowledging, and receives the same keys and values
# from the same load generator. The summary lists remaining differences: Redis keeps all data in
# memory, and etcd keeps old versions.
#
# Expected: Redis is cheapest, with one thread and a compact protocol. etcd is most expensive: every
# write goes through Raft and every request is a separate gRPC call. quorate batches requests on one
# connection and falls in between.
#
# For three copies of each key, see stores_replicated.yaml.
name: stores
question: What does a durable operation cost in quorate, Redis and etcd, with one copy of each key?
answer: {cheapest: cpu_us_per_op, where: "failed < 0.1%"}
seed: 23
cluster:
  nodes: 1
  replication: {n: 1}
  engine: {lsm: {sync: always}}
workload: {base: a, field_count: 1, field_length: 100}
records: 10000
load: {mode: closed, outstanding: 32}
phases: {settle_s: 0.5, warm_up_s: 1, measure_s: 5}
repeats: 3
matrix:
  target: [quorate, redis, etcd]
figures:
  - {kind: bars, y: [cpu_us_per_op, rate]}
