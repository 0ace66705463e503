# Question: what does membership cost a node, and how soon does everybody notice a death?
#
# Simulated clusters of 10 to 1,000 nodes without load. One node is killed three times, and is back 15 s
# later. "Detected by all" is the time until the last of the others has marked it as down.
#
# Each node exchanges heartbeats with up to ten others (`heartbeat_peers`). A node that takes one of them
# for down tells five random nodes at once, each of which tells five more. Once a second, each node also
# compares what it knows of 16 members with a random peer.
#
# Expected: messages and bytes per node less than double up to 1,000. With heartbeats to everybody, 1,000
# nodes would send a million messages a second. The detector needs 3 s. Then the news reaches everybody in
# a number of steps that grows with the logarithm of the cluster (Karp et al. 2000).
#
# Few tokens per node save time at the start; no key is read or written.
name: gossip_scale
question: What does membership cost a node, and how soon does everybody notice a death?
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
