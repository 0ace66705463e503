# The classic Dynamo configuration, for five nodes on one machine. It favours availability: writes
# go on while one owner of the key and any other node are up. Reads may then be stale, and clients
# must merge siblings.
# experiments/reference.yaml measures it beside the defaults.
#
#   quorate serve --config deploy/dynamo.yaml --id 1 --data n1      and so on, up to 5
data: n1
members:
  - {id: 1, grpc: "127.0.0.1:7101", http: "127.0.0.1:7201"}
  - {id: 2, grpc: "127.0.0.1:7102", http: "127.0.0.1:7202"}
  - {id: 3, grpc: "127.0.0.1:7103", http: "127.0.0.1:7203"}
  - {id: 4, grpc: "127.0.0.1:7104", http: "127.0.0.1:7204"}
  - {id: 5, grpc: "127.0.0.1:7105", http: "127.0.0.1:7205"}
cluster:
  replication: {sloppy: true, read_fanout: all, read_repair: background}
  strategies:
    partitioning: {vnodes: {per_node: 128}}
    conflict: vector_clock
    detection: phi_accrual
    handoff: neighbour
