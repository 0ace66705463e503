# Compares the detector of custom_strategy.rs with a built-in one.
# Add `--set backend=processes` to run it on real nodes.
name: custom_strategy
question: Does a timeout that follows the heartbeats detect a crash sooner than a fixed one?
answer: {lowest: detection_time_s}
seed: 1
backend: simulation
cluster:
  nodes: 3
  engine: memory
  timing: {heartbeat_interval_ms: 500}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 15, measure_s: 10}
repeats: 5
measure: [detection]
faults:
  - kill: {node: 1, at_s: 1, jitter_s: 0.5}
matrix:
  strategies.detection: [heartbeat, moving_average]
