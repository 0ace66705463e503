# Question: which retry strategy lets goodput recover after one short slowdown?
#
# Each disk is limited to 500 kB/s, about 470 records a second, so CPU is not the bottleneck on
# either backend. Clients write 250 a second. They give up an attempt after 200 ms, without telling
# the nodes. At second 4, the disks slow to a third for two seconds. Takes about four minutes.
#
# Expected: without retries, the backlog drains and goodput is back within a few seconds. Three
# attempts offer 750 writes a second, so the queues stay full, every write is too late, and goodput
# stays at zero though the slowdown is over. Backoff does not help, because new operations keep
# arriving. A budget adds at most a tenth to the load, and recovers.
name: retry_storm
question: Which retry strategy lets goodput recover after one short slowdown?
# Goodput has recovered if the operations of the last four seconds succeed.
answer: {highest: goodput@16-20s, where: "failed@16-20s < 5%"}
tolerance: 0.2
seed: 67
cluster:
  nodes: 3
  # With fsyncs, a real log also writes zeros ahead of its records, which count against the limit.
  engine: {lsm: {sync: never}}
workload: {base: a, proportions: {update: 1}, request_distribution: uniform, field_count: 1, field_length: 1000}
records: 1000
load: {rate: 250, arrival: poisson, timeout_ms: 200, propagate_timeout: false}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 20}
faults:
  - disk: {node: dc1, bytes_per_s: 500000, at_s: 0, for_s: 4}
  - disk: {node: dc1, bytes_per_s: 170000, at_s: 4, for_s: 2}
  - disk: {node: dc1, bytes_per_s: 500000, at_s: 6}
draw_rings: true
repeats: 3
matrix:
  backend: [simulation, processes]
  load.retry: [none, fixed, exponential, budget]
figures:
  - title: Goodput after a short slowdown
    x: second
    y: rate
    y_label: goodput (op/s)
    by: backend
    panels: retry
    rename:
      retry none: No retries
      fixed: Fixed pause
      exponential: Exponential backoff
      budget: Retry budget
      simulation: simulated
      processes: real processes
      # The first and the last fault only set the usual speed of the disks.
      disk throttled dc1: ""
      "disk throttled dc1 #2": slow disks
      "disk throttled dc1 #3": ""
