# Question: at an equal rate of false positives, which failure detector notices a crash soonest?
#
# Five nodes send heartbeats every 100 ms, and node 1 is killed every 8 s. Detection time runs until
# a peer marks it as down. A false positive ("mistake") is a running node marked as down. On the
# steady network, messages take 10 ms on average. On the jittery one, those to node 5 take 60 ms.
#
# Each detector is swept from hasty to cautious, and the curves are compared, because any single
# setting can be made to win. The curves come from simulation. One setting of each detector also runs
# on real processes, with the same delays injected.
#
# Expected: on the steady network there is nothing to learn, and a fixed timeout does about as well
# as phi accrual. On the jittery one a fixed timeout must suit the worst link. Phi accrual with a
# normal distribution learns the variance of each link, and stays fast on the good ones. The
# exponential distribution learns only the mean interval, so it behaves like a fixed timeout.
# NFD-E's deadline does not move with the delay of the last heartbeat. SWIM needs a round trip and
# a whole period before it suspects a node, so it is the slowest.
name: detection
question: At an equal false-positive rate, which detector notices a crash soonest?
answer: {tradeoff: [mistakes_per_peer_hour, detection_time_s]}
seed: 3
cluster:
  nodes: 5
  engine: memory
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 10}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 320}
measure: [detection]
repeats: 5
retry_disturbed: 0
matrix:
  backend:
    - simulation
    - processes:
        measure_s: 16
        repeats: 1
        only:
          - strategies.detection=heartbeat down_after_ms 130
          - strategies.detection=phi_accrual threshold 0.56, distribution exponential
          - strategies.detection=phi_accrual threshold 2, distribution normal
          - strategies.detection=nfd_e margin_ms 30
          - strategies.detection=swim suspicion_periods 1
  faults:
    - steady:
        - &kill {kill: {node: 1, at_s: 5, restart_after_s: 2, every_s: 8, jitter_s: 0.1}}
        - &delay {link: {delay: exponential(10ms), at_s: 0}}
    - jittery:
        - *kill
        - *delay
        - link: {to: 5, delay: exponential(50ms), at_s: 0}
  strategies.detection:
    - heartbeat: {down_after_ms: 115, suspect_after_ms: 110, interval_ms: 100}
    - heartbeat: {down_after_ms: 130, suspect_after_ms: 110, interval_ms: 100}
    - heartbeat: {down_after_ms: 150, suspect_after_ms: 110, interval_ms: 100}
    - heartbeat: {down_after_ms: 175, suspect_after_ms: 110, interval_ms: 100}
    - heartbeat: {down_after_ms: 220, suspect_after_ms: 110, interval_ms: 100}
    - heartbeat: {down_after_ms: 270, suspect_after_ms: 110, interval_ms: 100}
    - heartbeat: {down_after_ms: 350, suspect_after_ms: 110, interval_ms: 100}
    - phi_accrual:
        threshold: 0.5
        distribution: exponential
        <<: &phi {suspect_threshold: 0.5, first_interval_ms: 100, min_deviation_ms: 10}
    - phi_accrual: {threshold: 0.56, distribution: exponential, <<: *phi}
    - phi_accrual: {threshold: 0.65, distribution: exponential, <<: *phi}
    - phi_accrual: {threshold: 0.75, distribution: exponential, <<: *phi}
    - phi_accrual: {threshold: 0.95, distribution: exponential, <<: *phi}
    - phi_accrual: {threshold: 1.15, distribution: exponential, <<: *phi}
    - phi_accrual: {threshold: 1.5, distribution: exponential, <<: *phi}
    - phi_accrual: {threshold: 1, distribution: normal, <<: *phi}
    - phi_accrual: {threshold: 2, distribution: normal, <<: *phi}
    - phi_accrual: {threshold: 4, distribution: normal, <<: *phi}
    - phi_accrual: {threshold: 6, distribution: normal, <<: *phi}
    - phi_accrual: {threshold: 10, distribution: normal, <<: *phi}
    - phi_accrual: {threshold: 16, distribution: normal, <<: *phi}
    - nfd_e: {margin_ms: 15, interval_ms: 100}
    - nfd_e: {margin_ms: 30, interval_ms: 100}
    - nfd_e: {margin_ms: 50, interval_ms: 100}
    - nfd_e: {margin_ms: 75, interval_ms: 100}
    - nfd_e: {margin_ms: 120, interval_ms: 100}
    - nfd_e: {margin_ms: 250, interval_ms: 100}
    - swim: {suspicion_periods: 0, <<: &swim {period_ms: 100, ping_timeout_ms: 40}}
    - swim: {suspicion_periods: 1, <<: *swim}
    - swim: {suspicion_periods: 2, <<: *swim}
    - swim: {suspicion_periods: 4, <<: *swim}
figures:
  - kind: tradeoff
    x: mistakes_per_peer_hour
    y: detection_time_s
    y_scale: log
    height_cm: 11
