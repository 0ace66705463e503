# A node that had just started took those for dead that it does not watch, until gossip named them.
cluster nodes=5 heartbeat_peers=2
tick 100ms
put n3 k4 red level=all
expect replicas agree k4
