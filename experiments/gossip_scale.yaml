# Question: how do membership traffic and detection time scale to 1,000 nodes?
#
# There is no client load. One node is killed three times and restarts after 15 s.
# `detected_by_all_s` is the time until every other node has marked it down.
#
# Each node exchanges heartbeats with up to ten peers. A node that detects a failure tells five
# random nodes, which each tell five more. Every second, each node also compares the state of 16
# members with a random peer. Few tokens per node keep startup short.
#
# Expected: messages and bytes per node less than double up to 1,000 nodes; all-to-all heartbeats
# would need a million messages a second. Detection takes 3 s, and dissemination a number of steps
# logarithmic in the cluster size (Karp et al. 2000).
name: gossip_scale
question: How do membership traffic and detection time scale to 1,000 nodes?
answer: {lowest: detected_by_all_s}
seed: 4
backend: simulation
cluster:
  nodes: 10
  strategies: {partitioning: {vnodes: {per_node: 4}}, repair: none}
  timing: {heartbeat_peers: 10}
network: {delay: exponential(20ms)}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 20, measure_s: 90}
measure: [gossip, detection]
faults:
  - kill: {node: 1, at_s: 1, restart_after_s: 15, every_s: 30, jitter_s: 1}
matrix:
  nodes: [10, 30, 100, 300, 1000]
figures:
  - x: nodes
    y: [membership_messages_per_node_s, bytes_per_node_s, detected_by_all_s, rounds_to_inform_all]
    rename: {membership_messages_per_node_s: messages per node, bytes_per_node_s: traffic per node}
