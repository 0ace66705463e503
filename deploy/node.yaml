# /etc/quorate/node.yaml, the same on all nodes. QUORATE_ID tells each node which member it is.
data: /var/lib/quorate/data
listen: {grpc: "0.0.0.0:7101", http: "0.0.0.0:7201", redis: "0.0.0.0:6379"}
# Only `quorate cluster init` founds the cluster, so that empty nodes never start a second one.
found: never
members:
  - {id: 1, grpc: "n1:7101", http: "n1:7201"}
  - {id: 2, grpc: "n2:7101", http: "n2:7201"}
  - {id: 3, grpc: "n3:7101", http: "n3:7201"}
cluster:
  tls: {ca: certs/ca.crt, certificate: "certs/n{id}.crt", key: "certs/n{id}.key"}
  users: certs/users.yaml
