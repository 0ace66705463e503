# Simulated experiments whose right outcome is known. verdicts.rs runs them.
#
#   file    the experiment, after the lines that all have in common
#   exit    the exit code
#   winner  the best of several choices; without it, there must be none
#   shows   a cause or a measurement that the output must contain
#   guard   `compare --fail-if` between two `runs`, each of which adds its lines to `file`

a guard does not pass what nothing has tested:
- exit: 2
  shows: "not simulated"
  guard: update.p50 > 1.5x
  runs:
  - "cluster: {engine: lsm}"
  - "cluster: {engine: btree}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
- exit: 2
  shows: "not simulated"
  guard: rate < 0.8x
  runs:
  - "cluster: {engine: lsm}"
  - "cluster: {engine: btree}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {rate: [50, 55]}
    answer: {highest: rate}
- exit: 2
  shows: "too few reads"
  guard: stale_reads > 1.1x
  runs:
  - ""
  - ""
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {insert: 0.5, read: 0.5}}]}
    measure: [staleness]

copies of a counter that have diverged lost nothing:
- exit: 0
  shows: "none lost"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster:
      replication: {r: 1, w: 1}
      strategies: {conflict: {crdt: {type: g_counter}}, handoff: none}
    measure: [promises]
    expect: durability
    faults: [{partition: {shape: halves, at_s: 1}}]

failed and slow operations miss a target together:
- exit: 1
  shows: "link all #2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {timing: {write_timeout_ms: 100}}
    targets: [{kind: update, percentile: 70, below_ms: 10}]
    faults:
    - link: {loss: 1, at_s: 0.5, for_s: 0.8}
    - link: {delay: constant(20ms), at_s: 2, for_s: 0.8}

a closed loop does not win by refusing its writes:
- exit: 0
  winner: "R=2 W=2"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(3ms)}
    answer: {highest: rate}
    faults: [{kill: {node: 1, at_s: 0}}]
    matrix: {quorum: [[1, 3], [2, 2]]}
    repeats: 3
- exit: 3
  shows: "too few repeats"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(3ms)}
    answer: {highest: rate}
    faults: [{kill: {node: 1, at_s: 0}}]
    matrix: {quorum: [[1, 3], [2, 2]]}

a rate that all keep bounds no difference:
- exit: 3
  shows: "its limit is unknown"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {highest: rate}
    matrix: {quorum: [[1, 1], [2, 2]]}

deaths that nobody noticed meet no detection time:
- exit: 1
  shows: "had not finished"
  file: |
    load: {mode: none}
    phases: {measure_s: 100}
    measure: [detection]
    expect: detection_time_s < 2.5
    faults: [{kill: {node: 1, at_s: 5, every_s: 10, restart_after_s: 2.3, jitter_s: 1}}]

the smallest miss came closest:
- exit: 1
  shows: "R=3 W=1 came closest"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: exponential(5ms)}
    matrix: {quorum: [[1, 3], [3, 1]]}
    answer: {lowest: read.p50, where: update.p50 < 0.1ms}

what a client decides is a choice:
- exit: 0
  winner: "replica"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 5, replication: {r: 1}}
    network: {delay: constant(2ms)}
    matrix: {load.route: [non_replica, replica]}
    answer: {lowest: read.p50, where: read.p50 < 2ms}
    repeats: 3

a full disk and heavy loss are judged:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {loss: 0.4}
    measure: [promises]
    expect: durability
    faults: [{disk: {node: 1, full: true, at_s: 2}}]

where all fail somewhat the one that is down does not win:
- exit: 0
  winner: "R=2 W=2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: read.p99}
    matrix: {quorum: [[2, 2], [3, 3]]}
    faults: [{partition: {shape: node, at_s: 1}}]
    repeats: 3

a store that serves nothing keeps no promise:
- exit: 1
  shows: "did not measure"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 1, measure_s: 4}
    measure: [promises]
    expect: linearizable
    faults: [{kill: {node: 1, at_s: 0}}, {kill: {node: 2, at_s: 0}}]
- exit: 1
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [{kill: {node: 1, at_s: 0}}, {kill: {node: 2, at_s: 0}}]

no choice wins by failing a rare kind:
- exit: 0
  winner: "R=2 W=2"
  file: |
    load: {rate: 300}
    phases: {warm_up_s: 0, measure_s: 10}
    answer: {lowest: read.p99}
    matrix: {workload: [{base: b, field_count: 1}], quorum: [[1, 3], [2, 2]]}
    faults: [{disk: {node: 1, full: true, at_s: 8.8}}]
    repeats: 3

deaths that are unnoticed at the end keep no bound on detection:
- exit: 1
  shows: "had not finished"
  file: |
    load: {mode: none}
    phases: {measure_s: 22.5}
    network: {loss: 0.3}
    cluster: {nodes: 20, strategies: {detection: {heartbeat: {down_after_ms: 4000}}}}
    faults: [{kill: {node: 1, at_s: 20}}]
    measure: [detection]
    expect: detection_time_s < 2.5

a last death counts that is unnoticed for much longer than the others:
- exit: 1
  shows: "4 undetected deaths"
  file: |
    load: {mode: none}
    phases: {measure_s: 400}
    measure: [detection]
    cluster:
      nodes: 5
      strategies: {detection: {phi_accrual: {max_interval_ms: 60000, window: 20}}}
    faults:
      - kill: {node: 1, at_s: 1, restart_after_s: 20}
      - link: {from: 2, loss: 0.9, at_s: 30}
      - kill: {node: 2, at_s: 330}
    expect: undetected_deaths = 0

records that the load never touches can be lost:
- exit: 1
  shows: "lost 20 writes, wanted none"
  file: |
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    load: {rate: 50, arrival: poisson}
    cluster: {engine: memory}
    phases: {warm_up_s: 0, measure_s: 6}
    measure: [promises]
    expect: durability
    faults:
      - kill: {node: 1, at_s: 0, restart_after_s: 0.5}
      - kill: {node: 2, at_s: 0, restart_after_s: 0.5}
      - kill: {node: 3, at_s: 0, restart_after_s: 0.5}

a target that no operation would test is refused:
- exit: 2
  shows: "only after the trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    targets: [{kind: update, percentile: 99, below_ms: 0.001}]
    expect: targets
    matrix: {workload: [{base: c, field_count: 1, later: [{from_s: 9, proportions: {update: 1}}]}]}
- exit: 2
  shows: "hardly any operation"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    targets: [{kind: update, percentile: 99, below_ms: 0.001}]
    expect: targets
    matrix: {workload: [{field_count: 1, proportions: {read: 0.9999, update: 0.0001}}]}

a ledger of undecided writes does not say that none was lost:
- exit: 0
  shows: "% undecided"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {update: 0.5, delete: 0.5}}]}
    cluster: {strategies: {conflict: {crdt: {type: pn_counter}}}}
    measure: [promises]

a winner that falls behind says so:
- exit: 0
  winner: "R=1 W=3"
  shows: "did not reach the offered rate"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 2}
    answer: {lowest: read.p50}
    matrix: {quorum: [[1, 3], [2, 2]]}
    faults: [{disk: {node: 3, bytes_per_s: 14000, at_s: 0}}]
    repeats: 3

a closed loop shows a small difference in throughput:
- exit: 0
  winner: "R=2 W=2"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 2}
    repeats: 3
    network: {delay: constant(2ms)}
    answer: {highest: rate}
    matrix: {quorum: [[2, 2], [2, 3]]}
    faults: [{disk: {node: 3, slow: constant(1ms), at_s: 0}}]

a simulated disk makes only those wait who sync:
- exit: 0
  winner: "sync never"
  shows: "The choices differ in durability: always or never."
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    disk: {commit: constant(10ms)}
    answer: {lowest: write.p50}
    repeats: 3
    matrix: {engine.lsm.sync: [always, never]}

a promise that nothing tested is not called broken:
- exit: 3
  shows: "did not measure"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    answer: {lowest: read.p50, where: no_lost_updates}
    matrix: {workload.proportions: [{read: 0.999999, read_modify_write: 0.000001}]}

what is offered has the shape of the load:
- exit: 0
  shows: "ycsb_a 300 300 read"
  file: |
    load: {rate: 100, shape: [{line: [[0, 1], [2, 5]]}]}
    phases: {warm_up_s: 1, measure_s: 2}
- exit: 0
  shows: "The load has a shape"
  file: |
    load: {rate: 100, shape: [{line: [[0, 1], [2, 5]]}]}
    phases: {warm_up_s: 1, measure_s: 2}

a rate that is refused is not kept:
- exit: 0
  shows: "capacity 20 to 2,000 op"
  file: |
    network: {delay: constant(5ms)}
    cluster: {limits: {in_flight: 2}}
    matrix: {rate: [20, 2000]}
    answer: {highest: rate}

a shape is a load and no choice:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: read.p50}
    matrix: {load: [{shape: [{line: [[0, 2]]}]}, {shape: [{line: [[0, 3]]}]}]}

quorums that do not overlap are not linearizable by luck:
- exit: 0
  winner: "R=2 W=2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    matrix: {quorum: [[1, 1], [2, 2]]}
    answer: {lowest: read.p50, where: linearizable}

a winner that misses a target says so:
- exit: 0
  shows: "1 of 1 rows missed a target"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    targets: [{kind: read, percentile: 50, below_ms: 0.001}]
    answer: {lowest: read.p50, where: fresh}

paxos for one choice makes no other linearizable:
- exit: 0
  winner: "R=2 W=2 linearizable [user]"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    matrix: {quorum: [[1, 1]], replication.linearizable: [[], [user]]}
    answer: {lowest: read.p50, where: linearizable}

no rate is kept while one kind of operation fails:
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [{kill: {node: 1, at_s: 0}}]
    cluster: {replication: {r: 1, w: 3}}
    answer: {highest: rate}

a slow choice does not win by breaking fewer promises:
- exit: 2
  shows: "a slow choice breaks fewer"
  file: |
    load: {mode: closed, outstanding: 4}
    measure: [promises]
    answer: {lowest: lost_writes}

a node that was paused gets requests again:
- exit: 1
  shows: "wanted below 50.0 ms"
  file: |
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 16}
    expect: read.p90 < 50ms
    faults:
    - pause: {node: 1, at_s: 0.5, for_s: 6}
    - link: {node: 1, delay: constant(50ms), at_s: 8}

a single simulated client sees its stale reads:
- exit: 1
  shows: "wanted"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.5}
    matrix: {quorum: [[1, 1]]}
    measure: [staleness]
    expect: stale_reads = 0

the report says what all trials had in common:
- exit: 0
  shows: "setup 5 nodes, N=3, 20 records, values of up to 100 bytes, clients 50 µs from every node, timing.hedge_ms 7, network.delay exponential(2ms), a slow packet holds up those behind it, disk.commit constant(150us) "
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 5, threads: 2, timing: {hedge_ms: 7}}
    network: {delay: exponential(2ms)}
    matrix: {strategies.conflict: [lww, vector_clock]}

the only choice that is left is shown with its figure:
- exit: 0
  winner: "R=1 W=1"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[1, 1], [2, 2]]}
    faults: [{partition: {shape: halves, at_s: 0}}]
    measure: [staleness]
    answer: {lowest: stale_reads}
    repeats: 3

a target needs enough operations to be met:
- exit: 1
  shows: "too few operations"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {read: 0.98, update: 0.02}}]}
    targets: [{kind: write, percentile: 99, below_ms: 500}]
    expect: targets
- exit: 1
  shows: "too few operations"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {update: 0.98, insert: 0.02}}]}
    targets: [{kind: write, percentile: 99, below_ms: 500}]
    expect: targets
- exit: 1
  shows: "too few operations"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, later: [{from_s: 0, proportions: {read: 1}}]}]}
    targets: [{kind: write, percentile: 99, below_ms: 500}]
    expect: targets
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    targets: [{kind: write, percentile: 99, below_ms: 500}]
    expect: targets
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}
    only: [workload=c]
    targets: [{kind: read, percentile: 99, below_ms: 500}, {kind: write, percentile: 99, below_ms: 500}]
    expect: targets

choices that win at different loads are not equal:
- exit: 3
  shows: "depends on the load"
  file: |
    cluster: {engine: {lsm: {sync: never}}}
    load: {mode: closed, outstanding: 1}
    phases: {measure_s: 0.5, warm_up_s: 0}
    answer: {highest: rate}
    repeats: 2
    matrix:
      quorum: [[1, 3], [3, 1]]
      workload:
      - {name: r0.9, field_count: 1, proportions: {read: 0.9, update: 0.09999999999999998}}
      - {name: r0.1, field_count: 1, proportions: {read: 0.1, update: 0.9}}
- exit: 3
  shows: "depends on the load"
  file: |
    cluster: {engine: {lsm: {sync: never}}}
    load: {mode: closed, outstanding: 1}
    phases: {measure_s: 0.5, warm_up_s: 0}
    answer: {highest: rate}
    repeats: 4
    matrix:
      quorum: [[1, 3], [3, 1]]
      workload:
      - {name: r0.1, field_count: 1, proportions: {read: 0.1, update: 0.9}}
      - {name: r0.7, field_count: 1, proportions: {read: 0.7, update: 0.30000000000000004}}
      - {name: r0.65, field_count: 1, proportions: {read: 0.65, update: 0.35}}

freshness is not expected of no reads and not promised by luck:
- exit: 1
  shows: "too few reads"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}
    faults: [{pause: {node: 1, every_s: 9, for_s: 0.1}}]
    measure: [staleness]
    expect: fresh
- exit: 0
  shows: "do not guarantee"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {r: 1, w: 1}}
    measure: [staleness]
    expect: stale_reads = 0

a rate with too few operations decides nothing:
- exit: 3
  shows: "too few operations"
  file: |
    phases: {warm_up_s: 0, measure_s: 2}
    network: {delay: exponential(2ms)}
    answer: {lowest: read.p99}
    matrix: {quorum: [[1, 1], [2, 2]], rate: [8, 300]}
    repeats: 3
- exit: 3
  shows: "too few operations"
  file: |
    phases: {warm_up_s: 0, measure_s: 2}
    network: {delay: exponential(2ms)}
    answer: {highest: rate}
    seed: 4
    matrix: {rate: [8, 300]}
    repeats: 3
    targets: [{kind: read, percentile: 99, below_ms: 11}]
- exit: 0
  shows: "capacity at least 300 op"
  file: |
    phases: {warm_up_s: 0, measure_s: 2}
    network: {delay: exponential(2ms)}
    answer: {highest: rate}
    matrix: {rate: [8, 300]}
    repeats: 3
    targets: [{kind: read, percentile: 99, below_ms: 500}]

what is not simulated is not compared:
- exit: 2
  shows: "no threads and no storage engine"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {engine: [{lsm: {bloom_bits: 0}}, lsm]}
- exit: 2
  shows: "no threads and no storage engine"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {threads: [1, 8]}
- exit: 2
  shows: "would run the same"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {load.connections: [1, 2]}

the load begins when all simulated nodes see each other:
- exit: 0
  file: |
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.2}
    load: {rate: 200}
    repeats: 60
    cluster: {nodes: 5, replication: {n: 5, r: 5, w: 1}}
    network: {delay: exponential(2ms), ordered: false}
    expect: failed = 0

a load without any operation of a kind keeps no limit on it:
- exit: 1
  shows: "too few operations"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 2}
    matrix:
      workload:
      - {base: a, field_count: 1}
      - {name: rare, field_count: 1, proportions: {read: 0.999999, update: 0.000001}}
    expect: update.p99 < 5ms

reads of keys that nobody writes do not test freshness:
- exit: 1
  shows: "too few reads"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {insert: 0.5, read: 0.5}}]}
    cluster: {replication: {r: 1, w: 1}}
    measure: [promises]
    expect: stale_reads = 0
- exit: 1
  shows: "too few reads"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{field_count: 1, proportions: {insert: 0.5, read: 0.5}}]}
    cluster: {replication: {r: 1, w: 1}}
    measure: [promises]
    expect: linearizable

linearizable keys are compared only if the load has some:
- exit: 0
  winner: "plain keys"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: update.p50}
    repeats: 3
    matrix: {replication.linearizable: [[], ['']]}
- exit: 2
  shows: "no key of the load begins with `lock/`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: update.p50}
    repeats: 3
    matrix: {replication.linearizable: [[], ['lock/']]}
- exit: 2
  shows: "whatever R and W are"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {linearizable: ['']}}
    matrix: {quorum: [[1, 1], [3, 3]]}
- exit: 0
  winner: "R=1 W=1 plain keys"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: update.p50}
    repeats: 3
    matrix: {quorum: [[1, 1], [3, 3]], replication.linearizable: [[], ['']]}
- exit: 2
  shows: "whatever R and W"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {linearizable: [user]}}
    matrix:
      load.levels: [{read: one}, {read: all}]
- exit: 2
  shows: "the keys of some loads are linearizable"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {linearizable: [user]}}
    matrix:
      quorum: [[2, 2], [1, 3]]
      workload.key_prefix: [user, plain]
- exit: 0
  shows: "R=2 W=2: read p50"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {r: all, w: all, linearizable: ['']}}

updates that never meet do not show that none is lost:
- exit: 1
  shows: "too few concurrent"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{base: f, field_count: 1}]}
    measure: [promises]
    expect: no_lost_updates
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{base: f, field_count: 1}]}
    measure: [promises]
    expect: no_lost_updates
    network: {delay: constant(20ms)}
    cluster: {strategies: {conflict: vector_clock}}

a limit on a share needs enough operations:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 1
    expect: failed < 1%
- exit: 1
  shows: "too few operations"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 1
    expect: failed < 0.1%
- exit: 3
  shows: "too few reads"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [staleness]
    answer: {lowest: read.p50, where: stale_reads < 0.01%}

a burst after the trial is refused:
- exit: 2
  shows: "a first burst at 10 s, only after the trial"
  file: |
    load: {rate: 100, shape: [{burst: {every_s: 10, for_s: 1, factor: 9}}]}
    phases: {measure_s: 10}

writes that survive a kill unsynchronised are not called durable without a word:
- exit: 0
  shows: "survived by luck"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {engine: {lsm: {sync: never}}}
    measure: [promises]
    expect: durability
    faults: [{kill: {node: 1, at_s: 1, restart_after_s: 1}}]

the warm up keeps no promise for writes that all fail:
- exit: 1
  shows: "did not measure"
  file: |
    load: {mode: closed, outstanding: 4}
    phases: {warm_up_s: 0.2, measure_s: 6}
    cluster: {replication: {r: 1, w: 3}}
    network: {delay: constant(5ms)}
    faults: [{kill: {node: 3, at_s: 0}}]
    measure: [promises]
    expect: read_your_writes

what a setup cannot promise is said:
- exit: 0
  shows: "do not guarantee"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.1}
    measure: [promises]
    expect: linearizable
- exit: 0
  shows: "do not guarantee"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.1}
    cluster: {replication: {r: 1, w: 3}}
    measure: [promises]
    expect: monotonic_reads
- exit: 0
  shows: "do not guarantee"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.1}
    cluster: {replication: {sloppy: true}}
    measure: [promises]
    expect: fresh
- exit: 0
  shows: "do not guarantee that if clocks differ"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.1}
    cluster: {replication: {r: 3, w: 1}}
    measure: [promises]
    expect: read_your_writes
- exit: 0
  shows: "survived by luck"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.1}
    cluster: {engine: memory}
    measure: [promises]
    expect: durability
- exit: 2
  shows: "not judged of counters"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 0.1}
    cluster: {strategies: {conflict: {crdt: {type: g_counter}}}}
    measure: [promises]
    expect: monotonic_reads

operations of the warm up are no chances to break a promise:
- exit: 1
  shows: "too few reads"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0.2, measure_s: 2}
    faults: [{link: {delay: constant(400ms), at_s: 0}}]
    measure: [promises]
    expect: read_your_writes
- exit: 1
  shows: "too few operations"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0.2, measure_s: 2}
    network: {delay: constant(400ms)}
    measure: [promises]
    expect: {failed: 0}
- exit: 1
  shows: "too few concurrent"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0.2, measure_s: 2}
    faults: [{link: {delay: constant(400ms), at_s: 0}}]
    measure: [promises]
    cluster: {strategies: {conflict: {crdt: {type: g_counter}}}}
    matrix: {workload: [{base: f, field_count: 1}]}
    expect: no_lost_updates

later writes do not hide that a restart has lost all:
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    expect: durability
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
    cluster: {engine: memory}
- exit: 0
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    expect: durability
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    expect: durability
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
    matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    expect: durability
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 1, at_s: 0.1, restart_after_s: 0.2}
    matrix: {workload: [{base: c, field_count: 1, later: [{from_s: 0.8, proportions: {read: 0, update: 1}}]}]}
- exit: 3
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    cluster: {engine: memory}
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
    answer: {lowest: lost_writes}
- exit: 0
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    cluster: {engine: memory}
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
    matrix: {workload: [{base: d, field_count: 1}]}
    expect: lost_writes < 999
- exit: 0
  shows: "may have lost writes"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    cluster: {engine: memory}
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
- exit: 0
  winner: "lsm"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    answer: {lowest: lost_writes}
    repeats: 3
    matrix: {records: [300], engine: [lsm, memory]}
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 5}
    measure: [promises]
    cluster: {engine: memory}
    faults:
    - stop: {node: 1, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 2, at_s: 1, restart_after_s: 0.3}
    - stop: {node: 3, at_s: 1, restart_after_s: 0.3}
    matrix: {records: [300]}
    expect: lost_writes < 100

later writes do not hide what a wrong clock has lost:
- exit: 1
  shows: "or more, wanted"
  file: |
    load: {rate: 300}
    phases: {warm_up_s: 0, measure_s: 10}
    measure: [promises]
    cluster: {replication: {r: 3, w: 1}}
    expect: durability
    faults:
    - clock: {node: 2, ahead_ms: 3000, at_s: 0.6, for_s: 2}
    - partition: {shape: node, node: 2, at_s: 0.5, for_s: 2}
- exit: 1
  shows: "wrong clock can"
  file: |
    load: {rate: 300}
    phases: {warm_up_s: 0, measure_s: 10}
    measure: [promises]
    cluster: {replication: {r: 3, w: 1}}
    expect: durability
    faults:
    - clock: {node: 2, ahead_ms: 3000, at_s: 0.6, for_s: 2}
    - partition: {shape: node, node: 2, at_s: 0.5, for_s: 2}
    matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}
- exit: 1
  shows: "wrong clock can"
  file: |
    load: {rate: 300}
    phases: {warm_up_s: 0, measure_s: 10}
    measure: [promises]
    cluster: {nodes: 4, replication: {sloppy: true}}
    expect: durability
    faults:
    - clock: {node: 2, ahead_ms: 3000, at_s: 0.6, for_s: 2}
    - partition: {shape: node, node: 2, at_s: 0.5, for_s: 2}
    matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}
- exit: 1
  shows: "wrong clock can"
  file: |
    load: {rate: 300}
    phases: {warm_up_s: 0, measure_s: 10}
    measure: [promises]
    cluster: {nodes: 4, replication: {sloppy: true}}
    expect: durability
    faults:
    - clock: {node: 2, ahead_ms: 3000, at_s: 0.6, for_s: 2}
    - partition: {shape: node, node: 2, at_s: 0.5, for_s: 2}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}

two trials that agree make no median sure:
- exit: 3
  shows: "too few repeats"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[1, 1], [3, 3]]}
    answer: {lowest: read.p50}
    repeats: 2
- exit: 3
  shows: "too few repeats"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {nodes: [3, 4], quorum: [[1, 1], [3, 3]]}
    answer: {lowest: read.p50}
    repeats: 2
- exit: 2
  shows: "too few repeats"
  guard: read.p50 > 1.5x
  runs:
  - "cluster: {replication: {r: 1}}"
  - "cluster: {replication: {r: 1}, nodes: 9}"
  file: |
    load: {rate: 100, route: any}
    phases: {warm_up_s: 0, measure_s: 1}
    repeats: 2

a choice must do what is asked with each list of faults:
- exit: 1
  shows: "(dead, 1 of 1 trials)"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      faults: [none: [], dead: [kill: {node: 1, at_s: 1}]]
      quorum: [[1, 3]]
    expect: {failed: 0}
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      faults: [none: [], dead: [kill: {node: 1, at_s: 1}]]
      quorum: [[1, 3]]
    expect: {failed: 0}
    only: [faults=none]
- exit: 2
  shows: "matrix.faults: dead[0].kill.node: found 9"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      faults: [none: [], dead: [kill: {node: 9, at_s: 1}]]
- exit: 2
  shows: "that have a name"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {faults: [[]]}

an axis of faults adds to those of the file:
- exit: 1
  file: |
    cluster: {nodes: 3}
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    expect: failed < 20%
    matrix:
      faults: [none: [], dead: [kill: {node: 1, at_s: 1}]]
    faults: [kill: {node: 2, at_s: 1}]
- exit: 2
  shows: "matrix.faults: dead[0].kill"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      faults: [none: [], dead: [kill: {node: 9, at_s: 1}]]
    faults: [kill: {node: 2, at_s: 1}]
- exit: 2
  shows: ": faults[0].kill"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      faults: [none: [], dead: [kill: {node: 1, at_s: 1}]]
    faults: [kill: {node: 9, at_s: 1}]

stale reads of one forgetful node are no lost writes:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 8}
    cluster: {replication: {r: 1, w: 3}}
    measure: [promises]
    faults:
    - disk: {node: 1, ignores_syncs: true, at_s: 0}
    # Its peers would tell it what it has forgotten.
    - partition: {shape: node, node: 1, at_s: 6}
    - kill: {node: 1, at_s: 6, restart_after_s: 0.01}
    expect: [durability, stale_reads > 0]

trials without faults do not vouch for those that mostly fail:
- exit: 3
  shows: "look better"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 0.2}, kill: {node: 2, at_s: 0.2}]]}
    answer: {lowest: read.p50}

some loads may lack the deaths or the writes that others have:
- exit: 0
  shows: "detection time"
  file: |
    matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 0.2}]], 
      workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 15}
    measure: [detection]
    answer: {lowest: detection_time_s, where: write.p50 < 1s}
- exit: 0
  file: |
    matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 0.2}]], 
      workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 15}
    measure: [detection]
    expect: detection_time_s < 15
- exit: 1
  shows: "faults dead"
  file: |
    matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 0.2}]], 
      workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 15}
    measure: [detection]
    expect: detection_time_s < 1
- exit: 2
  shows: "no workload has operations of the kind `delete`"
  file: |
    matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 0.2}]], 
      workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 15}
    measure: [detection]
    expect: delete.p50 < 1s

a node that stays dead hides no lost writes:
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 6}
    cluster: {replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    faults:
    - disk: {node: 1, ignores_syncs: true, at_s: 0, for_s: 1.5}
    - partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
    - kill: {node: 1, at_s: 1}
- exit: 0
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 6}
    measure: [promises]
    expect: durability
    faults:
    - disk: {node: 1, ignores_syncs: true, at_s: 0, for_s: 1.5}
    - partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
    - kill: {node: 1, at_s: 1}
- exit: 0
  shows: "restarted for the final reads"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 6}
    cluster: {replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    faults:
    - disk: {node: 1, slow: constant(1ms), at_s: 0, for_s: 1.5}
    - partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
    - kill: {node: 1, at_s: 1}
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 6}
    cluster: {replication: {r: 1, w: 1}}
    matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}
    measure: [promises]
    expect: durability
    faults:
    - disk: {node: 1, ignores_syncs: true, at_s: 0, for_s: 1.5}
    - partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
    - kill: {node: 1, at_s: 1}
- exit: 1
  shows: "wanted none"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 6}
    cluster: {replication: {r: 1, w: 1}}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    measure: [promises]
    expect: durability
    faults:
    - disk: {node: 1, ignores_syncs: true, at_s: 0, for_s: 1.5}
    - partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
    - kill: {node: 1, at_s: 1}
- exit: 1
  shows: "losses may be hidden"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 6}
    cluster: {replication: {r: 1, w: 1}, strategies: {conflict: {crdt: {type: g_counter}}}}
    matrix: {nodes: [5], load.route: [any]}
    measure: [promises]
    expect: durability
    faults:
    - disk: {node: 1, ignores_syncs: true, at_s: 0, for_s: 1.5}
    - partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
    - kill: {node: 1, at_s: 1}
    - link: {messages: ack, loss: 0.3, at_s: 4}

counters with deletes are refused before they cannot be judged:
- exit: 2
  shows: "a counter that is deleted"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {strategies: {conflict: {crdt: {type: g_counter}}}}
    matrix: {workload.proportions: [{update: 0.5, delete: 0.5}]}
    measure: [promises]
    expect: durability

one forgetful acceptor is enough to lose a linearizable write:
- exit: 1
  shows: "hidden lost ones"
  file: |
    cluster: {replication: {linearizable: [user1, user2]}}
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 25}
    measure: [promises]
    expect: durability
    faults:
    - partition: {shape: node, node: 3, at_s: 1, for_s: 9}
    - disk: {node: 1, ignores_syncs: true, at_s: 6, for_s: 4}
    - kill: {node: 1, at_s: 9.5, restart_after_s: 1}
    - partition: {shape: node, node: 2, at_s: 10, for_s: 8}

a load with tokens leaves no siblings by itself and deletes whole keys:
- exit: 0
  file: |
    cluster: {strategies: {conflict: {vector_clock: {max_siblings: 1}}}}
    phases: {warm_up_s: 0, measure_s: 1}
    measure: [promises]
    network: {delay: exponential(2ms)}
    matrix: {workload.proportions: [{read: 0.3, update: 0.5, delete: 0.2}]}
    expect: [durability, read_your_writes, stale_reads = 0, failed = 0]
    load: {mode: closed, outstanding: 1, context: last_seen}
- exit: 0
  file: |
    cluster: {strategies: {conflict: {vector_clock: {max_siblings: 100}}}}
    phases: {warm_up_s: 0, measure_s: 1}
    measure: [promises]
    network: {delay: exponential(2ms)}
    matrix: {workload.proportions: [{read: 0.3, update: 0.5, delete: 0.2}]}
    expect: [durability, read_your_writes, stale_reads = 0, failed = 0]
    load: {mode: closed, outstanding: 8, context: last_seen}

a closed loop that waits from the warm up to the end is failing:
- exit: 1
  shows: "FAILING"
  file: |
    load: {mode: closed, outstanding: 8}
    phases: {warm_up_s: 0.2, measure_s: 1}
    network: {delay: exponential(3ms), loss: 0.2}
    matrix: {quorum: [[3, 1]]}
    expect: read.p50 < 9s

what no node starts with is not simulated:
- exit: 2
  shows: "down between two heartbeats"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {timing.heartbeat_interval_ms: [500, 9000]}
    expect: failed < 1%

one draw of tokens does not decide between partitionings:
- exit: 3
  shows: "not statistically significant"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 3}
    cluster: {nodes: 7}
    repeats: 5
    answer: {lowest: failed}
    faults: [kill: {node: 1, at_s: 0.5}, kill: {node: 2, at_s: 0.5}]
    matrix: {records: [500], strategies.partitioning: [vnodes, hash_slots]}

what a winner has paid with is said:
- exit: 3
  shows: "too few repeats"
  file: |
    load: {mode: none}
    phases: {measure_s: 20}
    measure: [gossip]
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 2}]
    answer: {lowest: rounds_to_inform_all}
    matrix: {timing.gossip_interval_ms: [200, 2000]}
- exit: 0
  winner: "R=1 W=1"
  shows: "% stale reads"
  file: |
    network: {bytes_per_s: 50000}
    phases: {warm_up_s: 0, measure_s: 2}
    repeats: 3
    measure: [staleness]
    answer: {highest: rate}
    matrix: {rate: [200, 4000], quorum: [[1, 1], [2, 2]]}
- exit: 0
  shows: "updates are blind"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {strategies.conflict: [lww, vector_clock]}

copies that a slow link holds back die with their sender:
- exit: 1
  shows: "Failed: R=1 W=1: lost"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {r: 1, w: 1}, engine: memory}
    measure: [promises]
    expect: durability
    faults:
    - link: {from: 1, delay: constant(300ms), at_s: 0}
    - kill: {node: 1, at_s: 3.95}

a closed loop keeps no limit on failures by asking less while it fails:
- exit: 1
  shows: "closed loop"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0, measure_s: 2}
    cluster: {timing: {write_timeout_ms: 20}}
    expect: failed < 9%
    faults:
    - link: {delay: constant(20ms), at_s: 0.5, for_s: 1}
    - clock: {node: 1, ahead_ms: 1, at_s: 0}

a closed loop keeps a limit on failures only if they took little of its time:
- exit: 1
  shows: "closed loop"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0, measure_s: 2}
    cluster: {timing: {write_timeout_ms: 20, read_timeout_ms: 20}}
    matrix: {quorum: [[3, 3]]}
    expect: failed < 5%
    faults: [link: {loss: 1, at_s: 0.16, for_s: 0.08}, link: {loss: 1, at_s: 0.56, for_s: 0.08}, link: {loss: 1, at_s: 0.96, for_s: 0.08}, link: {loss: 1, at_s: 1.36, for_s: 0.08}]
- exit: 0
  shows: "This is a closed loop"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0, measure_s: 2}
    cluster: {timing: {write_timeout_ms: 20, read_timeout_ms: 20}}
    matrix: {quorum: [[3, 3]]}
    expect: failed < 20%
    faults: [link: {loss: 1, at_s: 1, for_s: 0.005}]

a closed loop that only stalls keeps no limit on failures:
- exit: 1
  shows: "closed loop"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 2}
    faults: [link: {delay: constant(100ms), at_s: 1, for_s: 0.5}]
    expect: failed < 1%

clients that wait through a fault test only what the quorum promises:
- exit: 1
  shows: "closed loop"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(2ms)}
    matrix: {quorum: [[3, 2]]}
    measure: [promises]
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]
    expect: durability
- exit: 1
  shows: "closed loop"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(2ms)}
    matrix: {quorum: [[1, 3]], workload.base: [a, c]}
    measure: [promises]
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]
    expect: durability
- exit: 0
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(2ms)}
    matrix: {quorum: [[3, 2]]}
    measure: [promises]
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]
    expect: [read_your_writes, 'stale_reads = 0']
- exit: 2
  shows: "closed loop"
  guard: broken_read_your_writes > 1x
  runs:
  - "cluster: {nodes: 4}"
  - "cluster: {nodes: 4, replication: {sloppy: true}}"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(2ms)}
    matrix: {quorum: [[3, 2]]}
    measure: [promises]
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]
    repeats: 3

a fault of writes meets those of paxos:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {replication: {linearizable: ['']}}
    expect: write.p50 > 20ms
    faults: [link: {messages: write, delay: constant(20ms), at_s: 0}]

a spinning disk commits slower than an ssd:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 1, replication: {n: 1}}
    expect: write.p90 < 4ms
    disk: {commit: lnkd_ssd}
- exit: 1
  shows: "wanted below 4"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 1, replication: {n: 1}}
    expect: write.p90 < 4ms
    disk: {commit: lnkd_disk}
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 1, replication: {n: 1}}
    expect: write.p90 < 4ms
    faults: [disk: {node: 1, slow: lnkd_ssd, at_s: 0}]
- exit: 1
  shows: "wanted below 4"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 1, replication: {n: 1}}
    expect: write.p90 < 4ms
    faults: [disk: {node: 1, slow: lnkd_disk, at_s: 0}]

a constant rate meets the stops of a slow processor:
- exit: 1
  shows: "wanted below 5"
  file: |
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 10}
    expect: read.p99 < 5ms
    faults: [cpu: {node: 1, share: 0.5, at_s: 0.005}]

updates on both sides of a partition are concurrent:
- exit: 0
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 2}
    measure: [promises]
    cluster: {strategies: {conflict: vector_clock}}
    expect: no_lost_updates
    matrix: {quorum: [[1, 1]], workload: [{base: f, field_count: 1}]}
    faults: [partition: {shape: halves, at_s: 0.2, for_s: 1.5}]

a loser of a closed loop is not said to keep a limit that its stalls hide:
- exit: 0
  winner: "R=1 W=1"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0, measure_s: 3}
    repeats: 3
    network: {delay: constant(2ms)}
    matrix: {quorum: [[1, 1], [1, 3]]}
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]
    answer: {highest: rate, where: 'failed < 5%'}

a clear loser that is untested withholds no verdict:
- exit: 0
  winner: "R=2 W=2"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0.3, measure_s: 3}
    repeats: 3
    network: {delay: constant(2ms)}
    matrix: {quorum: [[2, 2], [3, 3]]}
    faults: [link: {from: 1, to: 2, loss: 1, at_s: 1, for_s: 1}]
    measure: [promises, messages]
    answer: {lowest: request_messages_per_operation, where: durability}

no guard on failures passes while a closed loop stalls:
- exit: 2
  shows: "closed loop"
  guard: failed > 1x
  runs:
  - ""
  - ""
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 6}
    repeats: 3
    network: {delay: constant(5ms)}
    faults: [link: {delay: constant(100ms), at_s: 1, for_s: 0.3}]
- exit: 2
  shows: "closed loop"
  guard: update.p50 > 1.5x
  runs:
  - ""
  - "disk: {commit: constant(20ms)}"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 6}
    repeats: 3
    network: {delay: constant(5ms)}
    faults: [link: {delay: constant(100ms), at_s: 1, for_s: 0.3}]

an untested choice is not named for the load at which it leads:
- exit: 3
  shows: "depends on the load"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0.3, measure_s: 3}
    repeats: 3
    network: {delay: constant(1ms)}
    cluster: {nodes: 5}
    measure: [promises, messages]
    faults: [partition: {shape: halves, at_s: 1.5}]
    answer: {lowest: request_messages_per_operation, where: read_your_writes}
    matrix: {replication: [{n: 5, r: 1, w: 5}, {n: 3, r: 2, w: 1}], workload.base: [b, a]}

a rival that is far slower loses whether or not it missed a limit:
- exit: 0
  winner: "R=1 W=1"
  file: |
    load: {mode: closed, outstanding: 1}
    phases: {warm_up_s: 0, measure_s: 5}
    repeats: 4
    network: {delay: constant(5ms)}
    matrix: {quorum: [[1, 1], [2, 2]]}
    faults: [{kill: {node: 1, at_s: 1}}, {kill: {node: 2, at_s: 1}}]
    answer: {highest: rate}

a closed loop beside a fault keeps no limit on stale reads:
- exit: 1
  shows: "closed loop"
  file: |
    load: {mode: closed, outstanding: 2}
    phases: {warm_up_s: 0, measure_s: 1}
    cluster: {replication: {r: 1, w: 1}}
    measure: [staleness]
    expect: stale_reads < 90%
    faults: [link: {node: 3, delay: constant(20ms), at_s: 0.2, for_s: 0.5}]

refusing stale updates rules no better choice out unasked:
- exit: 3
  shows: "conflicting updates"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 3}
    repeats: 3
    network: {delay: exponential(3ms)}
    measure: [promises]
    matrix: {replication.linearizable: [[], ['']], workload: [{base: f, field_count: 1}]}
    answer: {lowest: read.p50}
- exit: 3
  shows: "conflicting updates"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 3}
    repeats: 3
    network: {delay: exponential(3ms)}
    measure: [promises]
    matrix: {replication.linearizable: [[], ['']], workload: [{base: f, field_count: 1}]}
    faults: [link: {loss: 1, at_s: 1, for_s: 0.05}]
    answer: {lowest: lost_updates}
- exit: 3
  shows: "conflicting updates"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 3}
    repeats: 3
    network: {delay: exponential(3ms)}
    measure: [promises]
    matrix: {replication.linearizable: [[user1], ['']], workload: [{base: f, field_count: 1}]}
    answer: {lowest: read.p50}
- exit: 0
  winner: "linearizable [\"\"]"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 3}
    repeats: 3
    network: {delay: exponential(3ms)}
    measure: [promises]
    matrix: {replication.linearizable: [[], ['']], workload: [{base: f, field_count: 1}]}
    answer: {lowest: read.p50, where: no_lost_updates}

no guard on costs fails against a run that refused its writes:
- exit: 2
  shows: "look better"
  guard: request_messages_per_operation > 1.5x
  runs:
  - "faults: [kill: {node: 1, at_s: 0}]"
  - ""
  file: |
    load: {rate: 30}
    phases: {warm_up_s: 0, measure_s: 12}
    matrix: {quorum: [[1, 3]]}
    measure: [messages]
    repeats: 3

an outage is not blamed on refused updates:
- exit: 0
  winner: "R=1 W=2 plain keys"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 0, measure_s: 10}
    repeats: 3
    network: {delay: exponential(3ms)}
    measure: [promises]
    answer: {lowest: lost_updates}
    cluster: {replication: {r: 1, w: 2}}
    faults: [link: {loss: 1, at_s: 5, for_s: 4}]
    matrix:
      replication.linearizable: [[], ['']]
      workload: [{field_count: 1, proportions: {read: 0.8, read_modify_write: 0.2}}]

a short deadline holds at a round rate:
- exit: 1
  shows: "wanted below 1"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(6ms)}
    expect: failed < 1%
    cluster: {timing: {read_timeout_ms: 10}}
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(6ms)}
    expect: failed < 1%
    cluster: {timing: {read_timeout_ms: 13}}

a few earlier failures do not excuse a tenfold median:
- exit: 1
  shows: "more than 2 times"
  guard: read.p50 > 2x
  runs:
  - "network: {delay: constant(1ms)}\nfaults: [link: {loss: 1, at_s: 1, for_s: 0.3}]"
  - "network: {delay: constant(10ms)}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    cluster: {timing: {read_timeout_ms: 100}}
- exit: 2
  shows: "look better"
  guard: read.p97 > 2x
  runs:
  - "network: {delay: constant(1ms)}\nfaults: [link: {loss: 1, at_s: 1, for_s: 0.3}]"
  - "network: {delay: constant(10ms)}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    cluster: {timing: {read_timeout_ms: 100}}

a slow run does not pass a guard by doing fewer updates:
- exit: 2
  shows: "amounts of work"
  guard: lost_updates > 1x
  runs:
  - "network: {delay: constant(5ms)}"
  - "network: {delay: constant(20ms)}"
  file: |
    load: {mode: closed, outstanding: 8}
    measure: [promises]
    repeats: 5
    phases: {warm_up_s: 0, measure_s: 3}
    matrix:
      workload: [{base: f, field_count: 1}]
- exit: 2
  shows: "amounts of work"
  guard: lost_updates > 1.5x
  runs:
  - "network: {delay: constant(20ms)}"
  - "network: {delay: constant(5ms)}"
  file: |
    load: {mode: closed, outstanding: 8}
    measure: [promises]
    repeats: 5
    phases: {warm_up_s: 0, measure_s: 3}
    matrix:
      workload: [{base: f, field_count: 1}]

a cell with faults does not excuse the first failures of another one:
- exit: 1
  shows: "more than 2 times"
  guard: failed > 2x
  runs:
  - ""
  - "cluster: {timing: {write_timeout_ms: 5}}"
  file: |
    load: {mode: closed, outstanding: 8}
    phases: {warm_up_s: 0, measure_s: 2}
    repeats: 5
    network: {delay: exponential(3ms)}
    matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 1}]]}

what seldom breaks a promise does not beat what refuses to:
- exit: 3
  shows: "conflicting updates"
  file: |
    load: {rate: 200}
    cluster: {replication: {r: 1, w: 3}}
    network: {delay: exponential(3ms)}
    answer: {lowest: broken_linearizability}
    measure: [promises]
    repeats: 5
    phases: {warm_up_s: 0, measure_s: 3}
    matrix:
      workload: [{base: f, field_count: 1}]
      replication.linearizable: [[], ['']]

a rare kind of write does not rank all writes but can miss a limit:
- exit: 0
  winner: "R=3 W=1"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: exponential(5ms)}
    repeats: 3
    matrix:
      quorum: [[2, 2], [3, 1]]
      workload: [{field_count: 1, proportions: {update: 0.9, read_modify_write: 0.1}}]
    answer: {lowest: write.p50}
- exit: 1
  shows: "read modify write p50"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: exponential(5ms)}
    repeats: 3
    matrix:
      quorum: [[2, 2], [3, 1]]
      workload: [{field_count: 1, proportions: {update: 0.9, read_modify_write: 0.1}}]
    expect: write.p50 < 3ms

a delete that removes the newer sibling makes no read stale:
- exit: 0
  file: |
    cluster: {nodes: 5, strategies: {conflict: vector_clock}}
    load: {rate: 2000}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: exponential(10ms), ordered: false}
    measure: [promises]
    expect: [stale_reads = 0, durability]
    matrix:
      workload: [{field_count: 1, proportions: {read: 0.5, update: 0.3, delete: 0.2}}]
      quorum: [[3, 1]]
- exit: 1
  shows: "stale reads"
  file: |
    cluster: {nodes: 5, strategies: {conflict: vector_clock}}
    load: {rate: 2000}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: exponential(10ms), ordered: false}
    measure: [promises]
    expect: [stale_reads = 0, durability]
    matrix:
      workload: [{field_count: 1, proportions: {read: 0.5, update: 0.3, delete: 0.2}}]
      quorum: [[1, 1]]

vector clocks lose no updates beside deletes and stale reads:
- exit: 0
  file: |
    load: {mode: closed, outstanding: 8}
    phases: {warm_up_s: 0, measure_s: 0.5}
    measure: [promises]
    expect: no_lost_updates
    matrix:
      quorum: [[1, 1]]
      workload.proportions: [{read: 0.5, read_modify_write: 0.4, delete: 0.1}]
      strategies.conflict: [vector_clock]
- exit: 1
  shows: "updates, wanted none"
  file: |
    load: {mode: closed, outstanding: 8}
    phases: {warm_up_s: 0, measure_s: 0.5}
    measure: [promises]
    expect: no_lost_updates
    matrix:
      quorum: [[1, 1]]
      workload.proportions: [{read: 0.5, read_modify_write: 0.4, delete: 0.1}]
      strategies.conflict: [lww]

a long warm up of the earlier run does not excuse lost updates:
- exit: 2
  shows: "amounts of work"
  guard: lost_updates > 1.2x
  runs:
  - "phases: {warm_up_s: 4, measure_s: 2}"
  - "phases: {warm_up_s: 0, measure_s: 2}"
  file: |
    load: {rate: 500}
    measure: [promises]
    repeats: 3
    network: {delay: exponential(5ms)}
    matrix: {workload.base: [f]}
- exit: 2
  shows: "amounts of work"
  guard: lost_updates > 1.5x
  runs:
  - "phases: {warm_up_s: 0, measure_s: 6}"
  - "phases: {warm_up_s: 4, measure_s: 2}"
  file: |
    load: {rate: 500}
    measure: [promises]
    repeats: 3
    network: {delay: exponential(5ms)}
    matrix: {workload.base: [f]}

a load at which both leaders fail nothing withholds no verdict:
- exit: 0
  winner: "N=3 R=2 W=2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 6}
    faults: [kill: {node: dc1, at_s: 1}]
    repeats: 5
    draw_rings: false
    matrix: {data_centers: [2, 3], replication.n: [3, 4, 5]}
    answer: {lowest: failed}

a run that does too little to read stale data passes no guard:
- exit: 2
  shows: "amounts of work"
  guard: stale_reads > 1.1x
  runs:
  - "network: {delay: exponential(1ms)}"
  - "network: {delay: constant(30ms)}"
  file: |
    cluster: {replication: {r: 1, w: 2}}
    load: {mode: closed, outstanding: 4}
    phases: {warm_up_s: 0, measure_s: 2}
    measure: [promises]
    repeats: 3

a rare kind of write neither fails nor is too rare for all writes:
- exit: 0
  winner: "R=2 W=1 update one, delete all"
  file: |
    network: {delay: exponential(5ms)}
    repeats: 5
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 2}
    matrix:
      workload: [{field_count: 1, proportions: {update: 0.995, delete: 0.005}}]
      load.levels: [{update: one, delete: all}, {update: quorum}]
    answer: {lowest: write.p99}
- exit: 0
  winner: "R=2 W=1 update one, delete all"
  file: |
    network: {delay: exponential(5ms)}
    repeats: 5
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 2}
    matrix:
      workload: [{field_count: 1, proportions: {update: 0.995, delete: 0.005}}]
      load.levels: [{update: one, delete: all}, {update: quorum}]
    faults: [kill: {node: 3, at_s: 0}]
    answer: {lowest: write.p50, where: failed < 5%}

a few short trials without mistakes pass no guard:
- exit: 2
  shows: "amounts of work"
  guard: mistakes_per_peer_hour > 1.5x
  runs:
  - "repeats: 12\nnetwork: {loss: 0.25}"
  - "repeats: 1"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 30}
    cluster: {strategies: {detection: heartbeat}}
    faults: [kill: {node: 1, at_s: 20}]

a decision that ends all losses explains them:
- exit: 3
  shows: "not statistically significant"
  file: |
    load: {rate: 500}
    phases: {warm_up_s: 0, measure_s: 1}
    measure: [promises]
    network: {delay: exponential(5ms)}
    repeats: 3
    answer: {lowest: lost_updates}
    matrix: {workload.base: [f], quorum: [[1, 3], [2, 2]], strategies.conflict: [lww, vector_clock]}

a longer run does not dilute a fault for a guard:
- exit: 2
  shows: "amounts of work"
  guard: failed > 1.5x
  runs:
  - "phases: {measure_s: 4}"
  - "phases: {measure_s: 12}"
  file: |
    load: {rate: 100}
    repeats: 4
    matrix: {quorum: [[3, 3]]}
    faults: [partition: {shape: node, at_s: 0, for_s: 2}]
- exit: 2
  shows: "amounts of work"
  guard: failed > 1.5x
  runs:
  - "phases: {measure_s: 12}"
  - "phases: {measure_s: 4}"
  file: |
    load: {rate: 100}
    repeats: 4
    matrix: {quorum: [[3, 3]]}
    faults: [partition: {shape: node, at_s: 0, for_s: 2}]

a limit on stale reads that even arrivals keep is called lucky:
- exit: 0
  shows: "do not guarantee"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[1, 1]]}
    measure: [staleness]
    answer: {lowest: read.p50, where: stale_reads < 5%}
- exit: 0
  shows: "do not guarantee"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[1, 1]]}
    measure: [staleness]
    expect: stale_reads < 5%

copies that differ by a lossy network are said to need time:
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {loss: 0.2}
    measure: [promises]
    expect: convergence

a guard that is written as a wish is refused:
- exit: 2
  shows: "a guard says what fails"
  guard: read.p99 < 1.1x
  runs:
  - ""
  - ""
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}

slow answers beside blind writes hide no lost updates:
- exit: 1
  shows: "updates, wanted none"
  file: |
    load: {rate: 1000, arrival: poisson}
    phases: {warm_up_s: 0, measure_s: 2}
    faults: [disk: {node: 3, at_s: 0, slow: constant(400ms)}]
    network: {delay: exponential(1ms)}
    measure: [promises]
    expect: no_lost_updates
    matrix:
      quorum: [[2, 3]]
      workload.proportions: [{read: 0.2, read_modify_write: 0.5, update: 0.3}]

a winner that fails through a short fault is said to:
- exit: 0
  winner: "R=1 W=3"
  shows: "100 % of its reads or writes"
  file: |
    load: {rate: 50}
    phases: {measure_s: 200}
    repeats: 3
    faults: [kill: {node: 1, at_s: 3, restart_after_s: 1.2}]
    matrix: {quorum: [[1, 3], [2, 2]], workload.proportions: [{read: 0.92, update: 0.08}]}
    answer: {lowest: read.p50}
- exit: 0
  shows: "100 % of its reads or writes"
  file: |
    load: {rate: 50}
    phases: {measure_s: 200}
    repeats: 3
    faults: [kill: {node: 1, at_s: 3, restart_after_s: 1.2}]
    matrix: {quorum: [[1, 3], [2, 2]], workload.proportions: [{read: 0.92, update: 0.08}]}
    expect: [write.p50 < 20ms]

neither a load without mistakes nor a young one takes the verdict on their length:
- exit: 0
  winner: "heartbeat down_after_ms 1800"
  file: |
    load: {mode: none}
    phases: {measure_s: 100}
    repeats: 40
    measure: [detection]
    network: {delay: exponential(20ms)}
    answer: {lowest: mistake_duration_s}
    matrix:
      network.loss: [0, 0.1]
      strategies.detection:
      - heartbeat: {suspect_after_ms: 1300, down_after_ms: 1800}
      - heartbeat: {suspect_after_ms: 1300, down_after_ms: 3200}

with faults highest rates need runs of one length:
- exit: 2
  shows: "amounts of work"
  guard: rate < 0.8x
  runs:
  - "phases: {measure_s: 8}"
  - "phases: {measure_s: 4}"
  file: |
    matrix: {rate: [50, 55]}
    answer: {highest: rate}
    faults: [link: {delay: constant(5ms), at_s: 1, for_s: 1}]

mistakes that never end are neither short nor absent:
- exit: 1
  shows: "unended"
  file: |
    load: {mode: none}
    measure: [detection]
    repeats: 3
    phases: {measure_s: 10}
    faults: [partition: {shape: halves, at_s: 5}]
    expect: [mistake_duration_s < 3]
- exit: 1
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    repeats: 3
    phases: {warm_up_s: 20, measure_s: 200}
    network: {loss: 1}
    expect: [mistakes_per_peer_hour < 5]

a btree that is killed unsynchronised is not called durable:
- exit: 1
  shows: "hidden lost ones"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {engine: {btree: {sync: interval}}, replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    faults: [kill: {node: 1, at_s: 1, restart_after_s: 0.3}]

a paused observer must detect a death too:
- exit: 1
  shows: "wanted below 4 s"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 30}
    faults: [pause: {node: 2, at_s: 4.9, for_s: 6}, kill: {node: 1, at_s: 5}]
    expect: [detected_by_all_s < 4]
- exit: 1
  shows: "wanted below 1 s"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 30}
    faults: [pause: {node: 2, at_s: 4.9, for_s: 6}, kill: {node: 1, at_s: 5}]
    expect: [mistake_duration_s < 1]

a partition makes no detector quicker and crowns no slow one:
- exit: 1
  shows: "did not measure"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    faults: [partition: {shape: node, node: 1, at_s: 1}, kill: {node: 1, at_s: 9}]
    expect: [detection_time_s < 1]
- exit: 0
  winner: "heartbeat"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    faults: [partition: {shape: node, node: 3, at_s: 35}, kill: {node: 1, at_s: 5}]
    matrix: {strategies.detection: [heartbeat, phi_accrual]}
    answer: {lowest: detection_time_s}
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    faults: [partition: {shape: node, node: 3, at_s: 35}, kill: {node: 1, at_s: 5}]
    matrix: {strategies.detection: [heartbeat, phi_accrual]}
    answer: {lowest: mistakes_per_peer_hour}

the last reads wait for stand ins but not for removed nodes:
- exit: 0
  file: |
    load: {rate: 100, route: any}
    measure: [promises]
    expect: durability
    phases: {measure_s: 10}
    matrix: {workload.proportions: [{insert: 0.9, read: 0.1}]}
    repeats: 3
    cluster: {nodes: 6, replication: {sloppy: true}}
    faults: [partition: {shape: halves, at_s: 1}]
- exit: 0
  file: |
    load: {rate: 100, route: any}
    measure: [promises]
    expect: durability
    phases: {measure_s: 10}
    matrix: {workload.proportions: [{insert: 0.9, read: 0.1}]}
    repeats: 3
    faults: [kill: {node: 4, at_s: 0.5}]
    cluster: {nodes: 4, replication: {remove_failed: true}, timing: {failed_after_ms: 1000}}

silence before a death crowns no slow detector:
- exit: 0
  winner: "heartbeat down_after_ms 8000"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    matrix:
      strategies.detection: [heartbeat: {down_after_ms: 8000}, heartbeat: {down_after_ms: 11000}]
    answer: {lowest: detection_time_s}
    faults:
    - kill: {node: 2, at_s: 1, restart_after_s: 15}
    - kill: {node: 1, at_s: 39}
    - partition: {shape: node, node: 1, at_s: 30}
- exit: 3
  shows: "before they died"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    matrix:
      strategies.detection: [heartbeat: {down_after_ms: 8000}, heartbeat: {down_after_ms: 11000}]
    answer: {lowest: detection_time_s}
    faults:
    - kill: {node: 2, at_s: 1, restart_after_s: 15}
    - kill: {node: 1, at_s: 39}
    - link: {node: 1, loss: 0.999, at_s: 30}
- exit: 3
  shows: "before they died"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    matrix:
      strategies.detection: [heartbeat: {down_after_ms: 8000}, heartbeat: {down_after_ms: 11000}]
    answer: {lowest: detection_time_s, where: detection_time_s < 7}
    faults:
    - kill: {node: 2, at_s: 1, restart_after_s: 15}
    - kill: {node: 1, at_s: 39}
    - link: {node: 1, loss: 0.999, at_s: 30}

a third detector does not crown one that stays wrong and a blind one is named:
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 100}
    repeats: 3
    matrix:
      strategies.detection:
      - heartbeat: {down_after_ms: 3000}
      - heartbeat: {down_after_ms: 15000}
      - heartbeat: {down_after_ms: 25000}
    answer: {lowest: detection_time_s, where: mistakes_per_peer_hour < 500}
    faults: [kill: {node: 3, at_s: 1, restart_after_s: 30},
      partition: {shape: node, node: 1, at_s: 80}]
- exit: 0
  winner: "heartbeat down_after_ms 15000"
  shows: "undetected deaths in a trial"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 100}
    repeats: 3
    matrix:
      strategies.detection:
      - heartbeat: {down_after_ms: 3000}
      - heartbeat: {down_after_ms: 15000}
    answer: {lowest: mistakes_per_peer_hour}
    network: {loss: 0.3}
    faults: [kill: {node: 3, at_s: 1, restart_after_s: 8}]

the last reads see each copy whichever replica is quicker:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    expect: durability
    disk: {read: exponential(1ms)}
    cluster: {replication: {r: 1, w: 1, read_fanout: all}, strategies: {handoff: none}}
    repeats: 5
    faults: [partition: {shape: node, node: 1, at_s: 1}]

lww is not called durable beside a broken oscillator:
- exit: 1
  shows: "wrong clock can"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    expect: durability
    faults: [clock: {node: 1, drift_ppm: -2000, at_s: 1}]

stand ins get no more time to converge:
- exit: 1
  shows: "diverged"
  file: |
    load: {rate: 100, route: any}
    measure: [promises]
    expect: convergence
    phases: {measure_s: 10}
    matrix: {workload.proportions: [{insert: 0.9, read: 0.1}]}
    repeats: 3
    cluster: {nodes: 6, replication: {sloppy: true}}
    faults: [partition: {shape: halves, at_s: 1}]

copies of linearizable keys are not said to converge:
- exit: 2
  shows: "cannot be read one by one"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    expect: convergence
    matrix: {replication.linearizable: [[], [user]]}

of loads that always miss the worst is named:
- exit: 1
  shows: "read p50 80"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    expect: read.p50 < 1ms
    matrix: {network.delay: [constant(40ms), constant(2ms)]}

a short death refutes no long limit on its detection:
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    matrix: {strategies.detection: [heartbeat, phi_accrual]}
    faults: [kill: {node: 1, at_s: 50}]
    network: {loss: 0.1}
    answer: {lowest: mistakes_per_peer_hour, where: detection_time_s < 30}
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    matrix: {strategies.detection: [heartbeat, phi_accrual]}
    faults: [kill: {node: 1, at_s: 10}, kill: {node: 2, at_s: 20}]
    network: {loss: 0.1}
    answer: {lowest: mistakes_per_peer_hour, where: detection_time_s < 30}
- exit: 3
  shows: "not statistically significant"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    repeats: 3
    matrix: {strategies.detection: [heartbeat, phi_accrual]}
    seed: 2
    faults: [stop: {node: 1, at_s: 1, restart_after_s: 40}, kill: {node: 1, at_s: 50}]
    network: {loss: 0.1}
    answer: {lowest: mistakes_per_peer_hour, where: detection_time_s < 30}

all detectors are judged on the same deaths:
- exit: 1
  shows: "2 undetected deaths"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    expect: undetected_deaths = 0
    faults: [kill: {node: 1, at_s: 9, restart_after_s: 9}, kill: {node: 2, at_s: 59}]
- exit: 2
  shows: "`phases.measure_s`, such as 68"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    expect: undetected_deaths = 0
    faults: [kill: {node: 1, at_s: 9, restart_after_s: 9, every_s: 50}]
- exit: 1
  shows: "wanted"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 60}
    expect: undetected_deaths = 0
    faults: [kill: {node: 1, at_s: 9, restart_after_s: 3.5, every_s: 49}]

undetected deaths rule a detector out only by the lower bound of its mean:
- exit: 3
  shows: "not statistically significant"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 300}
    repeats: 3
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4.8, every_s: 10, jitter_s: 1}]
    matrix:
      strategies.detection:
      - heartbeat: {down_after_ms: 5000}
      - heartbeat: {down_after_ms: 3000}
    answer: {lowest: mistakes_per_peer_hour, where: detection_time_s < 4.75}
- exit: 0
  winner: "heartbeat down_after_ms 3000"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 300}
    repeats: 3
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4.8, every_s: 10, jitter_s: 1}]
    matrix:
      strategies.detection:
      - heartbeat: {down_after_ms: 5000}
      - heartbeat: {down_after_ms: 3000}
    answer: {lowest: detection_time_s}
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 300}
    repeats: 3
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4.8, every_s: 10, jitter_s: 1}]
    matrix:
      strategies.detection:
      - heartbeat: {down_after_ms: 5000}
      - heartbeat: {down_after_ms: 3000}
    answer: {highest: detection_time_s}
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 300}
    repeats: 3
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4.8, every_s: 10, jitter_s: 1}]
    matrix:
      strategies.detection:
      - heartbeat: {down_after_ms: 5000}
      - heartbeat: {down_after_ms: 3000}
    answer: {lowest: mistakes_per_peer_hour, where: detection_time_s > 6}
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 750}
    repeats: 5
    matrix: {strategies.detection: [phi_accrual, heartbeat: {down_after_ms: 22000}]}
    faults: [kill: {node: 1, at_s: 100, restart_after_s: 40, every_s: 400},
      kill: {node: 1, at_s: 700, restart_after_s: 24}, link: {loss: 0.5, at_s: 541, for_s: 158}]
    answer: {lowest: detection_time_s}

a young mistake refutes no long limit on its duration:
- exit: 3
  shows: "had not finished"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 105}
    repeats: 5
    faults: [kill: {node: 1, at_s: 5, restart_after_s: 30},
      pause: {node: 3, at_s: 100, for_s: 5}]
    matrix: {strategies.detection.heartbeat.down_after_ms: [3000, 9000]}
    answer: {lowest: detection_time_s, where: mistake_duration_s < 20}

the greetings after a restart teach a detector nothing:
- exit: 0
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 100}
    faults: [kill: {node: 1, at_s: 10, restart_after_s: 9, every_s: 20}]
    matrix: {strategies.detection.phi_accrual.distribution: [normal]}
    expect: detection_time_s < 1.7

regular faults do not lock onto heartbeats:
- exit: 0
  winner: "heartbeat_interval_ms 1900"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    faults: [kill: {node: 2, at_s: 1, every_s: 9, restart_after_s: 5, jitter_s: 0.2}]
    matrix: {timing.heartbeat_interval_ms: [1000, 1900]}
    answer: {lowest: detection_time_s}
- exit: 2
  shows: "at least the heartbeat interval, 1,"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    faults: [pause: {node: 2, every_s: 30, for_s: 2.9}]
    matrix: {strategies.detection.heartbeat.down_after_ms: [3200]}
    expect: mistakes_per_peer_hour < 5
- exit: 1
  shows: "wanted"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    faults: [pause: {node: 2, every_s: 30, for_s: 2.9, jitter_s: 1}]
    matrix: {strategies.detection.heartbeat.down_after_ms: [3200]}
    expect: mistakes_per_peer_hour < 5
- exit: 2
  shows: "5 faults at one moment"
  file: |
    expect: mistakes_per_peer_hour < 5
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    faults:
    - link: {loss: 1, at_s: 10, for_s: 2}
    - link: {loss: 1, at_s: 20, for_s: 2}
    - link: {loss: 1, at_s: 30, for_s: 2}
    - link: {loss: 1, at_s: 40, for_s: 2}
    - link: {loss: 1, at_s: 50, for_s: 2}
- exit: 2
  shows: "5 faults at one moment"
  file: |
    expect: mistakes_per_peer_hour < 5
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    faults:
    - link: {loss: 1, at_s: 10, for_s: 2}
    - link: {loss: 1, at_s: 20, for_s: 2}
    - link: {loss: 1, at_s: 30, for_s: 2}
    - link: {loss: 1, at_s: 40, for_s: 2}
    - link: {loss: 1, at_s: 50, for_s: 2}
    - link: {loss: 1, at_s: 60.5, for_s: 2}
- exit: 2
  shows: "5 faults at one moment"
  file: |
    expect: mistakes_per_peer_hour < 5
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    faults:
    - pause: {node: 1, every_s: 999, first_at_s: 10, for_s: 2}
    - pause: {node: 1, every_s: 999, first_at_s: 20, for_s: 2}
    - pause: {node: 1, every_s: 999, first_at_s: 30, for_s: 2}
    - pause: {node: 1, every_s: 999, first_at_s: 40, for_s: 2}
    - pause: {node: 1, every_s: 999, first_at_s: 50, for_s: 2}
- exit: 0
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 600}
    repeats: 3
    expect: mistakes_per_peer_hour < 5
    faults:
    - link: {delay: constant(5ms), at_s: 10, for_s: 2}
    - link: {delay: constant(5ms), at_s: 20, for_s: 2}
    - link: {delay: constant(5ms), at_s: 30, for_s: 2}
    - link: {delay: constant(5ms), at_s: 40, for_s: 2}
    - link: {delay: constant(5ms), at_s: 50, for_s: 2}
- exit: 2
  shows: "may meet each pause"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [pause: {node: 1, at_s: 0.001, for_s: 0.005, every_s: 0.1}]
    expect: failed < 1%
- exit: 2
  shows: "may meet each pause"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [pause: {node: 1, at_s: 0.001, for_s: 0.01, every_s: 0.1}]
    expect: failed < 1%

an axis undoes no load and no change of a workload:
- exit: 2
  shows: "sets what `load` sets"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      load: [{route: any, levels: {read: one}}]
      load.route: [replica]
- exit: 2
  shows: "would replace"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      load: [{route: any, levels: {read: one}}]
      load.levels.read: [all]
- exit: 2
  shows: "would replace 9"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{base: a, field_length: 9}], workload.field_length: [5]}

one long mistake hides no others that were cut off:
- exit: 1
  shows: "or more, wanted"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 98}
    faults: [link: {from: 1, to: 2, loss: 1, at_s: 5, for_s: 26}, link: {loss: 1, at_s: 40, for_s: 4},
      link: {loss: 1, at_s: 80}]
    expect: mistake_duration_s < 8

an axis replaces no strategy that was named:
- exit: 2
  shows: "is `lww`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {strategies: {conflict: lww}}
    matrix:
      strategies.conflict.vector_clock.max_siblings: [50]
- exit: 2
  shows: "is `heartbeat`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      strategies.conflict.vector_clock.max_siblings: [50]
      strategies.detection.heartbeat.down_after_ms: [3000]
      strategies.detection.phi_accrual.threshold: [8]
- exit: 2
  shows: "is not a setting of `lww`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix:
      strategies: [{conflict: lww}]
      strategies.conflict.vector_clock.max_siblings: [50]

a mistake that a single heartbeat ends has its duration:
- exit: 1
  shows: "mean mistake duration 3"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 130}
    faults: [link: {from: 1, to: 2, loss: 1, at_s: 5, for_s: 100},
      link: {from: 1, to: 2, loss: 1, at_s: 106, for_s: 5},
      link: {from: 2, to: 1, loss: 1, at_s: 100, for_s: 11}]
    expect: mistake_duration_s < 10

what never happened and now often does fails a guard:
- exit: 1
  shows: "more than 1 times"
  guard: undetected_deaths > 1x
  runs:
  - ""
  - "cluster: {strategies: {detection: {heartbeat: {down_after_ms: 4600}}}}"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 20}
    repeats: 30
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4}]
- exit: 1
  shows: "more than 1 times"
  guard: undetected_deaths > 1x
  runs:
  - "cluster: {strategies: {detection: {heartbeat: {down_after_ms: 4050}}}}"
  - "cluster: {strategies: {detection: {heartbeat: {down_after_ms: 4600}}}}"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 20}
    repeats: 30
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4}]
- exit: 2
  shows: "had not finished"
  guard: detection_time_s < 0.99x
  runs:
  - "cluster: {strategies: {detection: {heartbeat: {down_after_ms: 4600}}}}"
  - "cluster: {strategies: {detection: {heartbeat: {down_after_ms: 3900}}}}"
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 20}
    repeats: 30
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 4}]

a node that probes a dead peer believes its watchers:
- exit: 0
  file: |
    load: {mode: none}
    measure: [detection]
    phases: {measure_s: 55}
    cluster: {nodes: 9, timing: {heartbeat_interval_ms: 100, heartbeat_peers: 4}}
    matrix: {strategies.detection: [phi_accrual]}
    faults: [kill: {node: 1, at_s: 30}]
    expect: detected_by_all_s < 5

many repeats do not hide that it depends on the load:
- exit: 3
  shows: "depends on the load"
  file: |
    load: {mode: none}
    measure: [detection]
    repeats: 20
    phases: {measure_s: 130}
    answer: {lowest: detection_time_s}
    matrix:
      strategies.detection:
        [heartbeat, phi_accrual: {threshold: 1.05, suspect_threshold: 0.5, max_interval_ms: 10000}]
      faults:
      - sound: [kill: {node: 1, at_s: 100}]
      - flaky: [link: {loss: 0.5, at_s: 0, for_s: 95}, kill: {node: 1, at_s: 100}]

a guard does not pass over a cell that had no time before:
- exit: 2
  shows: "had not finished"
  guard: detection_time_s > 2x
  runs:
  - "faults: [kill: {node: 1, at_s: 9, restart_after_s: 8}]"
  - "faults: [kill: {node: 1, at_s: 9, restart_after_s: 40}]"
  file: |
    load: {mode: none}
    measure: [detection]
    repeats: 3
    phases: {measure_s: 50}
    matrix: {strategies.detection: [heartbeat, phi_accrual]}

a slow link and an earlier fault are no overload:
- exit: 0
  shows: "its limit is unknown"
  file: |
    answer: {highest: rate, where: failed < 10%}
    matrix: {rate: [50, 200]}
    faults: [link: {delay: constant(400ms), at_s: 0}, partition: {shape: halves, at_s: 3, for_s: 1}]

a fault is not cut short in silence:
- exit: 2
  shows: "the 2 s that are left, or `phases.measure_s: 38`"
  file: |
    load: {rate: 9}
    faults: [link: {bytes_per_s: 10000, at_s: 8, for_s: 30}]
- exit: 2
  shows: "the 2 s that are left"
  file: |
    load: {rate: 9}
    faults: [pause: {node: 1, at_s: 8, for_s: 30}]
    expect: failed < 1%
- exit: 2
  shows: "a restart before the end"
  file: |
    load: {rate: 9}
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 10}]
    expect: failed < 1%
- exit: 2
  shows: "a restart before the end"
  file: |
    load: {rate: 9}
    faults: [kill: {node: 1, at_s: 2, jitter_s: 6, restart_after_s: 4}]
    expect: failed < 1%
- exit: 2
  shows: "the 2 s that are left"
  file: |
    load: {rate: 9}
    faults: [pause: {node: 1, at_s: 2, jitter_s: 6, for_s: 4}]
    expect: failed < 1%
- exit: 2
  shows: "the end of the first burst at 14 s"
  file: |
    load: {rate: 9, shape: [burst: {every_s: 9, for_s: 5, factor: 3}]}
- exit: 2
  shows: "crest at 15 s"
  file: |
    load: {rate: 9, shape: [sine: {period_s: 60, depth: 1}]}
- exit: 2
  shows: "the end of a line at 60 s"
  file: |
    load: {rate: 9, shape: [line: [[0, 1], [60, 9]]]}

timeouts are no backlog:
- exit: 0
  shows: "its limit is unknown"
  file: |
    answer: {highest: rate, where: failed < 20%}
    matrix: {rate: [50, 200]}
    network: {loss: 0.02}
    cluster: {replication: {r: 3, w: 3}}
- exit: 0
  shows: "its limit is unknown"
  file: |
    answer: {highest: rate, where: failed < 20%}
    matrix: {rate: [50, 200]}
    network: {loss: 0.02}
    cluster: {replication: {r: 3, w: 3}}
    faults: [pause: {node: 1, at_s: 2, for_s: 0.15}]
- exit: 0
  shows: "its limit is unknown"
  file: |
    answer: {highest: rate, where: failed < 20%}
    matrix: {rate: [50, 200]}
    network: {loss: 0.02}
    cluster: {replication: {r: 3, w: 3}, timing: {write_timeout_ms: 250}}
    faults: [pause: {node: 1, at_s: 2, for_s: 0.15}]

a guard does not compare rounds of different lengths:
- exit: 2
  shows: "cannot be compared"
  guard: rounds_to_inform_all > 2x
  runs:
  - "cluster: {timing: {gossip_interval_ms: 500}}"
  - "cluster: {timing: {gossip_interval_ms: 1000}}"
  file: |
    load: {mode: none}
    repeats: 3
    measure: [gossip]
    faults: [kill: {node: 1, at_s: 2, restart_after_s: 2}]

a stopped node answers its open requests:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(50ms)}
    expect: failed = 0
    faults: [stop: {node: 1, at_s: 1, restart_after_s: 1}]
- exit: 1
  shows: "kill after stop"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(50ms)}
    expect: failed = 0
    faults: [stop: {node: 1, at_s: 1, restart_after_s: 0.01}]
- exit: 2
  shows: "allowed: `kill`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(50ms)}
    expect: failed = 0
    faults: [stop: {node: 1, at_s: 1, restart_after_s: 1}]
    measure: [detection]
- exit: 2
  shows: "allowed: `kill`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [random: {seed: 1, mean_gap_s: 1, kinds: [stop]}]
    measure: [detection]
    expect: failed < 1%
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 1, replication: {n: 1}, engine: {btree: {sync: never}}}
    network: {delay: constant(50ms)}
    expect: lost_writes = 0
    measure: [promises]
    faults: [stop: {node: 1, at_s: 1, restart_after_s: 1}]
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(50ms)}
    expect: failed = 0
    faults: [kill: {node: 1, at_s: 1, restart_after_s: 1}]

a guard names the cell that it cannot vouch for:
- exit: 0
  shows: "for the mean of the"
  guard: read.p99 > 1.15x
  runs:
  - ""
  - "seed: 2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix:
      network.delay: [exponential(9ms), constant(1ms), constant(2ms), constant(3ms), constant(4ms), constant(5ms)]

quick reads do not hide a queue of writes:
- exit: 0
  shows: "capacity 100 to 2,000 op"
  file: |
    answer: {highest: rate, where: failed < 20%}
    network: {bytes_per_s: 3000}
    cluster: {replication: {r: 1, w: 3}}
    phases: {warm_up_s: 3, measure_s: 6}
    matrix: {rate: [100, 2000], workload: [{base: b, field_count: 1}]}

an early timeout hides no later queue:
- exit: 0
  shows: "capacity 20 to 400 op"
  file: |
    answer: {highest: rate, where: failed < 20%}
    matrix: {rate: [20, 400]}
    cluster: {replication: {r: 1, w: 3}}
    faults:
    - link: {loss: 1, at_s: 1, for_s: 0.02}
    - link: {from: 1, bytes_per_s: 5000, at_s: 6}

a slow first second hides no later queue:
- exit: 0
  shows: "capacity 20 to 400 op"
  file: |
    answer: {highest: rate, where: failed < 20%}
    matrix: {rate: [20, 400]}
    cluster: {replication: {r: 1, w: 3}}
    faults:
    - link: {delay: constant(700ms), at_s: 0, for_s: 1}
    - link: {from: 1, bytes_per_s: 5000, at_s: 6}

steady timeouts hide no queue:
- exit: 0
  shows: "did not reach the offered rate"
  file: |
    answer: {highest: rate, where: failed < 20%}
    repeats: 3
    cluster: {replication: {r: 3, w: 3}}
    network: {bytes_per_s: 100000, loss: 0.03}
    phases: {warm_up_s: 5, measure_s: 5}
    matrix:
      rate: [145]
      workload: [{field_count: 1, field_length: 2000, proportions: {read: 1}}]

kills at round seconds meet requests in flight:
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 20}
    phases: {warm_up_s: 0, measure_s: 50}
    cluster: {engine: memory, replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults:
    - link: {delay: constant(30ms), at_s: 0}
    - kill: {node: 1, at_s: 1, restart_after_s: 1, every_s: 5}
    repeats: 2
- exit: 0
  file: |
    load: {rate: 20}
    phases: {warm_up_s: 0, measure_s: 50}
    cluster: {engine: memory, replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults:
    - link: {delay: constant(30ms), at_s: 0}
    - stop: {node: 1, at_s: 1, restart_after_s: 1, every_s: 5}
    repeats: 2

a load at which a rival never fails is not averaged away:
- exit: 3
  shows: "depends on the load"
  file: |
    answer: {lowest: failed}
    load: {rate: 100, arrival: poisson}
    repeats: 12
    phases: {warm_up_s: 0, measure_s: 2}
    matrix:
      quorum: [[1, 3], [3, 1]]
      faults:
      - reads_lost: [link: {messages: read, loss: 0.012, at_s: 0}]
      - writes_lost: [link: {messages: write, loss: 0.1, at_s: 0}]

a quick choice does not pass a test for a slow one:
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[1, 1], [2, 2]]}
    expect: failed < 1%
    targets: [{kind: write, percentile: 50, below_ms: 0.4}]
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[1, 1], [2, 2]]}
    expect: failed < 1%
    targets: [{kind: write, percentile: 50, below_ms: 4}]

three trials of a count decide if they lie far apart:
- exit: 0
  winner: "coordinator"
  file: |
    repeats: 3
    measure: [promises]
    answer: {lowest: diverged_keys}
    phases: {measure_s: 3, warm_up_s: 0.5}
    load: {rate: 200}
    cluster: {strategies: {repair: none}}
    matrix: {strategies.handoff: [coordinator, none], records: [100]}
    faults: [kill: {node: 1, at_s: 0.5, restart_after_s: 1}]

cells that have doubled in every trial fail a guard:
- exit: 1
  shows: "more than 1.6 times"
  guard: read.p50 > 1.6x
  runs:
  - "network: {delay: exponential(5ms)}"
  - "network: {delay: exponential(10ms)}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 1], [2, 2], [1, 3], [3, 1]]}

a harmless fault does not bunch the arrivals:
- exit: 0
  file: |
    load: {rate: 20}
    phases: {measure_s: 20}
    disk: {commit: constant(45ms)}
    matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}
    expect: update.p99 < 50ms
    faults: [clock: {node: 1, ahead_ms: 1, at_s: 19.9}]

only what is synchronised survives a power cut:
- exit: 0
  winner: "sync always"
  shows: "sync never: lost"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    answer: {lowest: write.p50, where: durability}
    matrix: {engine.lsm.sync: [always, never]}
    faults:
    - kill: {node: dc1, at_s: 3.9, loses_power: true}
- exit: 2
  shows: "all kills or none"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    answer: {lowest: write.p50, where: durability}
    matrix: {engine.lsm.sync: [always, never]}
    faults:
    - kill: {node: dc1, at_s: 3.9, loses_power: true}
    - kill: {node: 1, at_s: 1, restart_after_s: 1}
- exit: 2
  shows: "allowed: with `kill`"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [promises]
    answer: {lowest: write.p50, where: durability}
    matrix: {engine.lsm.sync: [always, never]}
    faults:
    - stop: {node: dc1, at_s: 3.9, loses_power: true}

a power cut does not lock onto the interval of syncs:
- exit: 1
  shows: "wanted below 30"
  file: |
    load: {rate: 100}
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}
    repeats: 9
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1000}}}
    measure: [promises]
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    expect: lost_writes < 30
    faults: [kill: {node: dc1, at_s: 1.05, loses_power: true}]
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 100}
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}
    repeats: 9
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1000}}}
    measure: [promises]
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    expect: lost_writes < 30
    faults: [kill: {node: dc1, at_s: 1.05, loses_power: true}]
- exit: 2
  shows: "allowed: one kill of each node"
  file: |
    load: {rate: 100}
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}
    repeats: 9
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1000}}}
    measure: [promises]
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    expect: lost_writes < 30
    faults: [kill: {node: dc1, at_s: 0, every_s: 0.6, restart_after_s: 0.1, loses_power: true}]
- exit: 2
  shows: "allowed: one kill of each node"
  file: |
    load: {rate: 100}
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}
    repeats: 9
    cluster: {engine: {btree: {sync: interval, sync_interval_ms: 1000}}}
    measure: [promises]
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    expect: lost_writes < 30
    faults: [kill: {node: dc1, at_s: 0, every_s: 0.6, restart_after_s: 0.1}]
- exit: 2
  shows: "does not wait for a slow disk"
  file: |
    load: {rate: 100}
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}
    repeats: 9
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1000}}}
    measure: [promises]
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    expect: lost_writes < 30
    faults: [disk: {node: 1, slow: constant(9ms), at_s: 0}, kill: {node: dc1, at_s: 1.05, loses_power: true}]
- exit: 0
  shows: "may have survived by luck"
  file: |
    load: {rate: 100}
    phases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}
    repeats: 9
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 10}}}
    measure: [promises]
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    expect: lost_writes < 30
    faults: [kill: {node: 1, at_s: 0.5, loses_power: true}, kill: {node: 2, at_s: 1.05, loses_power: true}]

a guard that fails names the cell:
- exit: 1
  shows: "in 1 of 2 cells: it went from 2.10 ms to 4.10 ms at R=2 W=2"
  guard: read.p50 > 1.8x
  runs:
  - "network: {delay: constant(1ms)}"
  - "network: {delay: constant(2ms)}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 1], [2, 2]]}

a kill does not lock onto the turns of the client:
- exit: 1
  shows: "wanted none"
  file: |
    load: {rate: 100, route: any}
    phases: {warm_up_s: 0, measure_s: 1}
    repeats: 15
    cluster: {engine: memory, replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults:
    - link: {delay: constant(9ms), at_s: 0}
    - kill: {node: 1, at_s: 0.5}
- exit: 1
  shows: "wanted none"
  file: |
    load: {rate: 100, route: any}
    phases: {warm_up_s: 0, measure_s: 1}
    repeats: 15
    cluster: {engine: memory, replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults:
    - link: {delay: constant(9ms), at_s: 0}
    - kill: {node: 2, at_s: 0.5}
- exit: 1
  shows: "wanted none"
  file: |
    load: {rate: 100, route: any}
    phases: {warm_up_s: 0, measure_s: 1}
    repeats: 15
    cluster: {engine: memory, replication: {r: 1, w: 1}}
    measure: [promises]
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults:
    - link: {delay: constant(9ms), at_s: 0}
    - kill: {node: 3, at_s: 0.5}

the stale reads of a winner are told unasked:
- exit: 0
  winner: "R=1 W=1"
  shows: "% stale reads"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    network: {delay: constant(20ms)}
    matrix: {quorum: [[1, 1], [2, 2]]}
    repeats: 3
    measure: [staleness]
    answer: {lowest: read.p50}

the ledger keeps loaded records apart:
- exit: 1
  shows: " 1 0 loaded records lost: 20"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {engine: {lsm: {sync: never}}}
    measure: [promises]
    expect: durability
    matrix: {workload: [{base: c, field_count: 1}]}
    faults: [kill: {node: dc1, at_s: 1, restart_after_s: 1, loses_power: true}]

a power cut that met no unsynchronised write proves nothing:
- exit: 0
  shows: "may have survived by luck"
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1}}}
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [kill: {node: dc1, at_s: 8, loses_power: true}]
- exit: 3
  shows: "survived by luck"
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1}}}
    answer: {lowest: failed, where: durability}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [kill: {node: dc1, at_s: 8, loses_power: true}]
- exit: 3
  shows: "survived by luck"
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1}}}
    answer: {lowest: failed, where: durability}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [stop: {node: 3, at_s: 1}, kill: {node: 1, at_s: 8, loses_power: true}, kill: {node: 2, at_s: 8, loses_power: true}]
- exit: 0
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1}}}
    answer: {lowest: failed, where: durability}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [kill: {node: 1, at_s: 1, jitter_s: 7, restart_after_s: 0.01, loses_power: true}, kill: {node: 2, at_s: 1, jitter_s: 7, restart_after_s: 0.01, loses_power: true}, kill: {node: 3, at_s: 1, jitter_s: 7, restart_after_s: 0.01, loses_power: true}]
- exit: 3
  shows: "survived by luck"
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 20}}}
    answer: {lowest: failed, where: durability}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [kill: {node: 1, at_s: 8.11, restart_after_s: 0.005, loses_power: true}, kill: {node: 2, at_s: 8.12, restart_after_s: 0.005, loses_power: true}]
- exit: 3
  shows: "survived by luck"
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync_interval_ms: 1}}}
    answer: {lowest: failed, where: durability}
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [disk: {node: dc1, ignores_syncs: true, at_s: 7.999}, kill: {node: dc1, at_s: 8, loses_power: true}]
- exit: 0
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync_interval_ms: 1}}}
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [kill: {node: dc1, at_s: 8, loses_power: true}]
- exit: 0
  shows: "`sync_interval_ms: 1` changes nothing"
  file: |
    load: {rate: 5}
    phases: {warm_up_s: 0, measure_s: 9}
    measure: [promises]
    cluster: {engine: {lsm: {sync_interval_ms: 1}}}
    expect: durability
    matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
    faults: [kill: {node: dc1, at_s: 8, loses_power: true}]

the best choice meets the limit that it sets:
- exit: 0
  winner: "sync always"
  file: |
    load: {rate: 20}
    phases: {warm_up_s: 1, measure_s: 5}
    repeats: 3
    seed: 2
    measure: [promises]
    answer: {lowest: insert.p50, where: durability}
    matrix: {workload: [{base: d, field_count: 1}], engine.lsm.sync: [always, never]}
    faults: [kill: {node: dc1, at_s: 3, restart_after_s: 1, loses_power: true}]

a read asks its own data centre first:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 6, data_centers: 2}
    expect: read.p50 < 10ms
    faults: [link: {node: dc2, delay: constant(20ms), at_s: 0}]

updates do not shrink the records:
- exit: 0
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    measure: [messages]
    expect: bytes_per_operation > 1200
    matrix: {workload.field_count: [10]}

old news of a death does not count against a new incarnation:
- exit: 0
  file: |
    cluster: {nodes: 30, strategies: {partitioning: {vnodes: {per_node: 4}}}, timing: {heartbeat_peers: 10}}
    network: {delay: exponential(20ms)}
    load: {mode: none}
    phases: {warm_up_s: 5, measure_s: 60}
    measure: [detection]
    expect: mistakes_per_peer_hour = 0
    faults: [kill: {node: 1, at_s: 1, restart_after_s: 6, every_s: 10}]

the percentile that was asked for has a column:
- exit: 0
  shows: "p50 p90 p99 "
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: read.p90}

each pace of a hot set has its own skew:
- exit: 0
  shows: "popular_for_s 1: top key"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload.popular_for_s: [1, 3]}

a test whose fault no request has met says so in its answer:
- exit: 0
  shows: "No request met a fault"
  file: |
    load: {rate: 200, shape: [line: [[0, 1], [2, 1], [2.1, 0]]]}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [kill: {node: 1, at_s: 3}]
    expect: failed = 0

each percentile with a limit has a column:
- exit: 0
  shows: "p50 p75 p90 p95 p99"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    answer: {lowest: read.p90, where: read.p75 < 9ms}
    expect: update.p95 < 9ms

a leader just within a default limit wins:
- exit: 0
  winner: "hedge_ms 5"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 1, measure_s: 8}
    repeats: 4
    seed: 3
    network: {delay: exponential(2ms), loss: 0.03}
    matrix: {timing.hedge_ms: [5, 50]}
    answer: {lowest: read.p99}

another mix is not called a workload of ycsb:
- exit: 0
  shows: "skew read10_update90:"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{base: a, field_count: 1, proportions: {read: 0.1, update: 0.9}}]}

choices that cannot be ranked have their values:
- exit: 3
  shows: "too few repeats"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {quorum: [[2, 2], [2, 3]]}
    answer: {lowest: read.p50}

sloppy quorums serve keys whose owners are all dead:
- exit: 0
  file: |
    cluster: {nodes: 3, replication: {n: 1, r: 1, w: 1, sloppy: true}}
    load: {rate: 50}
    phases: {warm_up_s: 0, measure_s: 40}
    faults: [kill: {node: owner, at_s: 0}]
    expect: failed < 10%

what differs between workloads is told:
- exit: 0
  shows: "ycsb_a: values of up to 100 bytes; ycsb_b: values of up to 200"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {workload: [{base: a, field_count: 1}, {base: b, field_count: 2}]}

a kind that fails during a fault has no latency there and the fault has its size:
- exit: 0
  shows: "0.10/– "
  file: |
    cluster: {replication: {r: 1, w: 3}}
    expect: failed < 90%
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    disk: {commit: constant(90ms)}
    faults: [link: {to: 1, loss: 1, at_s: 2}]
- exit: 0
  shows: "link (to 1, loss 1.0, at_s 2.0)"
  file: |
    cluster: {replication: {r: 1, w: 3}}
    expect: failed < 90%
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    disk: {commit: constant(90ms)}
    faults: [link: {to: 1, loss: 1, at_s: 2}]

each list of faults is told by itself:
- exit: 0
  shows: "faults b: disk (node 1, slow constant(1ms), at_s 1.0), disk (node 2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    expect: failed < 50%
    matrix:
      faults:
      - a: [disk: {node: n1, slow: 9ms, at_s: 1}, disk: {node: 2, slow: 1ms, at_s: 1}]
      - b: [disk: {node: n1, slow: 1ms, at_s: 1}, disk: {node: 2, slow: 9ms, at_s: 1}]

slow writes do not make a few slow reads recover:
- exit: 0
  shows: "never 4.50"
  file: |
    load: {rate: 40}
    phases: {measure_s: 12}
    disk: {commit: 15ms}
    faults: [link: {messages: read, ordered: false, delay: 10ms, at_s: 3, for_s: 4.5}]

compare tells the values of a cell and the field of a fault:
- exit: 1
  shows: "faults[0].link.delay: "
  guard: read.p50 > 1.1x
  runs:
  - "faults: [link: {delay: 1ms, at_s: 0}]"
  - "faults: [link: {delay: 9ms, at_s: 0}]"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [3, 1]]}

a stale read in the warm up breaks the promise:
- exit: 1
  shows: "wanted"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 20, measure_s: 0.3}
    measure: [staleness]
    cluster: {replication: {r: 1, w: 1}}
    network: {delay: exponential(2ms)}
    expect: fresh_reads
    seed: 2
- exit: 2
  shows: "only in the warm-up"
  guard: stale_reads > 1x
  runs:
  - ""
  - "network: {delay: exponential(2ms)}"
  file: |
    load: {rate: 200}
    phases: {warm_up_s: 20, measure_s: 0.3}
    measure: [staleness]
    cluster: {replication: {r: 1, w: 1}}
    seed: 2
    expect: fresh_reads

a guard names the cell that has grown most from nothing:
- exit: 1
  shows: "at R=1 W=3"
  guard: failed > 1.1x
  runs:
  - ""
  - "network: {loss: 0.05}"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 5
    matrix: {quorum: [[1, 3], [2, 2]]}

a node that hangs behind a cut keeps its share of the load:
- exit: 0
  winner: "R=1 W=2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 2}]
    matrix: {quorum: [[2, 2], [1, 2]]}
    repeats: 5
    answer: {lowest: failed}
- exit: 0
  winner: "R=1 W=2"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [cpu: {node: 1, share: 0.2, at_s: 1}, partition: {shape: node, node: 1, at_s: 1, for_s: 2}]
    matrix: {quorum: [[2, 2], [1, 2]]}
    repeats: 5
    answer: {lowest: failed}

a sweep of one field of a fault is told its form:
- exit: 2
  shows: "lists of faults that have a name"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    matrix: {faults: {kill: {at_s: [1]}}}

a percentile that leaves its tail out says so:
- exit: 0
  shows: "% failed updates in a trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 2}]
    answer: {lowest: write.p99, where: failed < 50%}

a winner that fails more than a rival says so:
- exit: 0
  winner: "R=1 W=3"
  shows: "% failed updates in a trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [2, 2]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: read.p50, where: [read.p50 < 0.3ms, failed < 90%]}
- exit: 0
  winner: "R=1 W=3"
  shows: "% failed updates in a trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [2, 2]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: read.p50, where: failed < 90%}

the only choice within a limit does not win without writes:
- exit: 3
  shows: "look better"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [2, 2]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: read.p50, where: read.p50 < 0.3ms}
- exit: 3
  shows: "look better"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [2, 3]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: read.p50, where: read.p50 < 0.3ms}
- exit: 0
  winner: "R=1 W=3"
  shows: "% failed updates in a trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [2, 3]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: read.p50, where: failed < 90%}

failures count at a load that the comparison leaves out:
- exit: 3
  shows: "look better"
  file: |
    repeats: 3
    measure: [staleness]
    network: {delay: constant(1us)}
    load: {rate: 300}
    phases: {warm_up_s: 1, measure_s: 4}
    matrix: {quorum: [[1, 3], [1, 1]], faults: [slow: [link: {delay: constant(20ms), at_s: 0}],
      dead: [kill: {node: 1, at_s: 0.5}]]}
    answer: {lowest: stale_reads, where: fresh}
- exit: 3
  shows: "did not measure"
  file: |
    repeats: 3
    measure: [staleness]
    network: {delay: constant(1us)}
    load: {rate: 300}
    phases: {warm_up_s: 1, measure_s: 4}
    matrix: {quorum: [[1, 3], [1, 1]], faults: [slow: [link: {delay: constant(20ms), at_s: 0}],
      dead: [kill: {node: 1, at_s: 0}]]}
    answer: {lowest: stale_reads, where: failed < 60%}

a winner that fails in a few trials says so:
- exit: 0
  winner: "R=1 W=3"
  shows: "% failed updates in a trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    cluster: {nodes: 7}
    draw_rings: true
    answer: {lowest: read.p50, where: read.p50 < 0.3ms}
    repeats: 5
    matrix: {records: [1], quorum: [[1, 3], [2, 2]]}
    faults: [kill: {node: 1, at_s: 0}]

a load that all fail does not hide the price of the winner:
- exit: 0
  winner: "R=1 W=3"
  shows: "% failed updates in a trial"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    answer: {lowest: read.p50, where: failed < 70%}
    matrix: {quorum: [[1, 3], [2, 2]], faults: [dead: [kill: {node: 1, at_s: 1}],
      full: [disk: {node: dc1, full: true, at_s: 0}]]}

an outage is told of each choice that had it:
- exit: 3
  shows: "not statistically significant"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 3
    matrix: {quorum: [[1, 3], [3, 1]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: failed}

a trial without writes does not lower the share of failed ones:
- exit: 3
  shows: "look better"
  file: |
    load: {rate: 100}
    phases: {warm_up_s: 0, measure_s: 4}
    repeats: 9
    matrix: {workload.proportions: [{read: 0.998, update: 0.002}], quorum: [[1, 3], [2, 2]]}
    faults: [kill: {node: 1, at_s: 0}]
    answer: {lowest: read.p50, where: read.p50 < 0.3ms}

the main table adds the metrics that are related to the named one:
- exit: 0
  shows: "read p50 read p99 write p50 write p99"
  file: |
    load: {rate: 200}
    expect: write.p50 < 900ms
a simulation searches for the highest rate if its nodes have a limit:
- exit: 0
  winner: R=1 W=1
  file: |
    phases: {warm_up_s: 0, measure_s: 1}
    cluster: {cpu_us_per_message: 1500}
    repeats: 3
    matrix: {quorum: [[1, 1], [3, 3]]}
    answer: {highest: rate, where: read.p50 < 8ms}
- exit: 2
  shows: would not end
  file: |
    answer: {highest: rate}
