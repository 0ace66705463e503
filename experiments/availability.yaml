# Question: are 99.99 % of the requests served if a node crashes every ten minutes?
#
# Five nodes run for 50 simulated minutes. They crash in turn, and return after two minutes. So each
# is down for 4 % of the time, but never two at once. Clients do not repeat a request whose outcome
# is unknown.
#
# Expected: with a quorum, only requests that are in flight on a crashing node fail. With W = 3,
# three fifths of the writes fail while a node is down.
name: availability
question: Are 99.99 % of the requests served if a node crashes every ten minutes?
answer: {lowest: write.p99, where: [durability, "failed < 0.01%"]}
seed: 59
draw_rings: true
backend: simulation
cluster: {nodes: 5}
workload: {base: a, request_distribution: uniform, field_count: 1, field_length: 100}
records: 10000
load: {mode: open, rate: 200, arrival: poisson}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 3000}
measure: [promises]
faults:
  - kill: {node: 1, at_s: 300, restart_after_s: 120}
  - kill: {node: 2, at_s: 900, restart_after_s: 120}
  - kill: {node: 3, at_s: 1500, restart_after_s: 120}
  - kill: {node: 4, at_s: 2100, restart_after_s: 120}
  - kill: {node: 5, at_s: 2700, restart_after_s: 120}
repeats: 3
matrix:
  quorum: [[2, 2], [1, 3]]
figures:
  - title: Availability while nodes crash in turn
    y: [failed, lost_writes, longest_outage_s, write.p99]
