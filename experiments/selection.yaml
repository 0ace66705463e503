# Question: which replica selection keeps the tail of reads short?
#
# Three nodes hold all keys, and clients use the first, so each quorum read chooses one of the other
# two. Those are either near, or round trips of 10 and 40 ms away. Each disk serves one read at a time.
# Healthy disks are nearly idle. With `busy_disks`, the other two take 0.9 ms for a read, so one of them
# alone would be 90 % busy. With `slow_replica`, that of the second takes 20 ms for two seconds in every ten.
#
# Expected: without queues, all are alike at equal sites. With busy disks, `c3` and `two_choices` keep
# the queues short, while a hedge at the 70th percentile lengthens them. `c3` turns away from the slow
# disk after its first answer; `nearest` does once a read has waited there for `hedge_ms`. `nearest` and
# `hedged` keep to the near site, while `c3` and `two_choices` turn to the far one whenever many reads
# are in flight to the near one.
name: selection
question: Which replica selection keeps the tail of reads short?
answer: {lowest: read.p99}
for_each: [links, faults]
tolerance: 0.05
seed: 43
draw_rings: true
backend: simulation
cluster: {nodes: 3, locations: [home, second, third]}
network: {delay: "uniform(0.1ms, 0.3ms)"}
disk: {read: exponential(0.1ms)}
serial_reads: true
workload: {base: c, request_distribution: uniform, field_count: 1, field_length: 100}
records: 2000
load: {mode: open, rate: 1000, arrival: poisson, data_center: home}
phases: {settle_s: 0, warm_up_s: 2, measure_s: 40}
repeats: 5
matrix:
  links: [{home-second: 0ms, home-third: 0ms}, {home-second: 10ms, home-third: 40ms}]
  faults:
    - healthy: []
    - slow_replica:
        - disk: {node: 2, slow: constant(20ms), at_s: 4, for_s: 2}
        - disk: {node: 2, slow: constant(20ms), at_s: 14, for_s: 2}
        - disk: {node: 2, slow: constant(20ms), at_s: 24, for_s: 2}
        - disk: {node: 2, slow: constant(20ms), at_s: 34, for_s: 2}
    - busy_disks:
        - disk: {node: 2, slow: exponential(0.8ms), at_s: 0}
        - disk: {node: 3, slow: exponential(0.8ms), at_s: 0}
  strategies.selection:
    [local_first, random, nearest, c3, two_choices, hedged: {percentile: 95}, hedged: {percentile: 70}]
figures:
  - title: The tail of reads by replica selection
    x: selection
    y: [read.p99, read.p99.9]
    by: faults
    panels: links
    rename:
      home-second 0ms, home-third 0ms: Equal sites
      home-second 10ms, home-third 40ms: Sites at 10 and 40 ms
      healthy: idle disks
      busy_disks: busy disks
      slow_replica: one slow disk
      hedged percentile 95: hedged at p95
      hedged percentile 70: hedged at p70
