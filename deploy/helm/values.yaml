image:
  repository: quorate
  # Default: the chart's appVersion.
  tag: ""
  pullSecrets: []

# Raising it joins nodes. Before lowering it, run `quorate cluster leave`.
replicas: 3
# How many of the first pods create the cluster: at least the replication factor. Fixed after
# installation.
founders: 3
# Pod N is node N. A pod whose node has left the cluster needs a new id, e.g. {4: 14}.
ids: {}

# The `cluster` block of the node file. The chart adds `tls` and `users`. After installation,
# change the replication factor with `quorate cluster set`. For Redis applications, install with
# {profile: redis}.
cluster: {}

# Each user gets a Secret, RELEASE-user-NAME, with `token` and `ca.crt`. A grant has a `role`
# (read, write or admin) and may have a key `prefix`. To remove a user, set its `revoked` to true.
users:
  admin: {grants: [{role: admin}]}
  monitor: {grants: []}

credentials:
  # A Secret with ca.crt, users.yaml, and nN.crt and nN.key for every node, as `quorate certs`
  # writes them. The chart then generates nothing.
  existingSecret: ""
  certManager:
    # Lets cert-manager issue the node certificates, e.g. {name: quorate-ca, kind: Issuer}.
    # An existingSecret then needs only ca.crt and users.yaml.
    issuerRef: {}
  # Further DNS names for the node certificates, such as that of a load balancer.
  hosts: []
  days: 365
  # Change it to renew the chart's node certificates, which needs no restart. With existingSecret
  # or certManager, it restarts the pods, so that they read new keys.
  generation: 1
  # Change it to replace the chart's node keys and restart the pods.
  keyGeneration: 1

# How long an upgrade or rollback waits for all members before it is refused.
guard:
  timeoutSeconds: 30

storage:
  # Raising it grows the volumes. They never shrink.
  size: 20Gi
  # Only for `helm template` and Argo CD, once `size` has changed: the size at installation.
  initialSize: ""
  className: ""

# Pins pods to zones in turn, and spreads the replicas of each key over them. Each entry is
# {name, storageClass}, with a class that creates volumes only there. Fixed after installation.
zones: []
# ScheduleAnyway also works on nodes without a zone label.
zoneSpread: DoNotSchedule

# Listen on IPv6 as well as IPv4. IPv6-only and dual-stack clusters need it.
ipv6: false

service:
  type: ClusterIP
  annotations: {}
  # For the type NodePort, e.g. {grpc: 30101, http: 30201, redis: 30379}.
  nodePorts: {}

networkPolicy:
  enabled: true
  # Who may connect besides the nodes, as NetworkPolicy peers.
  clients:
    - podSelector: {matchLabels: {quorate-client: "true"}}

resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 4Gi}
nodeSelector: {}
tolerations: []
podAnnotations: {}
clusterDomain: cluster.local
