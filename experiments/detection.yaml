# Question: which failure detector notices a dead node soonest, if it may be wrong once an hour?
#
# Five simulated nodes send each other a heartbeat every second. It travels for 20 ms on average. Of
# 100 heartbeats none, one or five are lost. One node is killed again and again, at different moments
# of the heartbeat interval. A sample is the time until one of the other four marks it as down. A
# mistake is a live peer marked as down.
#
# `heartbeat` waits for a fixed silence S. `phi_accrual` learns the interval between heartbeats, and
# waits until a longer silence has the probability 10^-φ. It assumes an exponential distribution, as
# Cassandra does, or a normal one, which also learns how regular the intervals are.
#
# Expected: with the heartbeat interval η = 1 s, the loss p and the mean delay E = 20 ms
#
#   T_D = S - η/2 - η·p/(1-p) + E,   S = φ·2.3026·η/(1-p) for the exponential distribution
#
# The last heartbeat left η/2 before the death, on average, and η·p/(1-p) earlier if some were lost.
# The rings in the plots show this formula. It is a little too low for timeouts close to η with loss:
# an observer that is already mistaken at the moment of death is left out.
#
# A timeout of S is wrong when about S/η heartbeats in a row are lost. At 5 % loss 3 s are too short, and
# 3.5 s are wrong less than once an hour. On this regular network the fixed timeout makes the fewest mistakes at equal
# detection time, because there is nothing to learn. The exponential distribution is slow, because it
# takes regular heartbeats for a random process.
#
# The settings of phi_accrual keep other effects out. `window: 50` is shorter than the time between two
# deaths, so only measured intervals count, not `first_interval_ms`. `max_interval_ms` caps no
# interval, and `min_interval_ms` is below η. The normal distribution keeps its minimum deviation of
# 100 ms. The detector runs every 10 ms, which adds 5 ms.
name: detection
question: Which detector notices a death soonest, if it may be wrong once an hour per peer?
answer: {lowest: detection_time_s, where: mistakes_per_peer_hour < 1}
seed: 3
backend: simulation
cluster:
  nodes: 5
  timing: {heartbeat_interval_ms: 1000, judge_interval_ms: 10, gossip_interval_ms: 10000}
network: {delay: exponential(20ms)}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 60, measure_s: 3000}
repeats: 5
measure: [detection]
faults:
  # Down for longer than the slowest detector takes, then up for longer than the window.
  - kill: {node: 1, at_s: 10, restart_after_s: 45, every_s: 100, jitter_s: 1}
matrix:
  network.loss: [0, 0.01, 0.05]
  strategies.detection:
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 1050}
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 1200}
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 1500}
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 2500}
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 3000}
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 3500}
    - phi_accrual: {threshold: 1, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: exponential}
    - phi_accrual: {threshold: 2, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: exponential}
    - phi_accrual: {threshold: 4, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: exponential}
    - phi_accrual: {threshold: 8, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: exponential}
    - phi_accrual: {threshold: 12, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: exponential}
    - phi_accrual: {threshold: 16, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: exponential}
    - phi_accrual: {threshold: 1, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: normal}
    - phi_accrual: {threshold: 2, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: normal}
    - phi_accrual: {threshold: 4, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: normal}
    - phi_accrual: {threshold: 8, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: normal}
    - phi_accrual: {threshold: 12, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: normal}
    - phi_accrual: {threshold: 16, suspect_threshold: 0.5, window: 50, max_interval_ms: 10000, distribution: normal}
