# Question: which replica selection keeps the tail of reads short?
#
# Three nodes hold all keys, and clients use the first, so each quorum read chooses one of the other
# two. Those are either near, or round trips of 10 and 40 ms away. With `slow_replica`, the
# disk of the second takes 20 ms for two seconds in every ten, which is less than `hedge_ms`.
#
# Expected: `c3` turns away from the slow disk. `two_choices` counts only the reads in flight, and still
# sends it over 1 % of all. While the disk is slow, it gives a quarter of the answers. So `hedged` learns
# to wait for it at the 95th percentile, and asks the other replica in time at the 70th. `nearest` and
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
      healthy: healthy disks
      slow_replica: one slow disk
      hedged percentile 95: hedged at p95
      hedged percentile 70: hedged at p70
