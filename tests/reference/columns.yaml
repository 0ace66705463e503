# Descriptions of the CSV columns, for docs/reference/columns.md.
all:
  trial: Trial number in execution order, and its folder under `trials/`.
  workload: Workload name.
  n r w: Replication factor, read quorum and write quorum.
  labels: Other matrix coordinates as `name=value`, separated by `;`.
  mode: Load mode, one of `open`, `closed` and `none`.
  offered_per_s: Total offered rate of an open loop; the mean rate if it has a `shape`.
  outstanding: Requests in flight in a closed loop.
  repeat: Repeat number within the cell.
trials.csv:
  seed: Seed of the trial's keys, values and arrivals. The choices of a repeat share it.
  measured_s: Length of the measured phase.
  achieved_per_s: Acknowledgements per second during the measured phase, over all operation types.
  saturated: Whether the trial was [saturated](../testbed/results.md#trial-flags).
  operation: One of `read`, `update`, `insert`, `read_modify_write` and `delete`.
  operation_per_s: >-
    Acknowledged operations of this type that began in the measured phase, per second. A closed
    loop also counts warm-up operations that lasted 100 ms into it.
  acknowledged failed unknown: Operations by [outcome](../concepts/consistency.md#request-outcomes).
  not_found: Acknowledged reads that found no value.
  invalid: Reads, including warm-up, of a value never written to that key. Must be 0.
  response_p50_us response_p90_us response_p95_us response_p99_us response_p99_9_us response_p99_99_us response_max_us response_mean_us:
    Response time of acknowledged operations, from the scheduled send time.
  service_p50_us service_p90_us service_p95_us service_p99_us service_p99_9_us service_p99_99_us service_max_us service_mean_us:
    Service time of acknowledged operations, from the actual send time.
  targets: One of `met`, `missed`, `no_data` (nothing acknowledged) and `none` (no target).
  targets_missed: Percentiles that missed their target, separated by spaces.
  lag_p50_us lag_p99_us lag_max_us: Delay from the scheduled to the actual send time.
  unsent: Operations that were scheduled but not sent before the trial ended.
  server_cpu_us_per_operation: CPU time of all nodes, including killed ones, per acknowledgement.
  server_cpu_s load_cpu_s: User plus system CPU time of all nodes, and of the load generator.
  server_memory_peak_mib: Peak resident memory, summed over the nodes.
  share_top_key share_top_1_percent share_top_10_percent share_top_20_percent:
    Share of sampled requests for the most popular key, and for the top 1, 10 and 20 % of keys.
  cut: Whether Ctrl-C ended the trial early. The row covers the part that was measured.
  disturbed: Why the trial counts as disturbed; empty if it does not.
  others_cpu_share: CPU time of other processes. In a container it is approximate and includes kernel threads.
  stolen_cpu_share: CPU time lost to the hypervisor.
  waiting_share: Time in which some runnable task had no CPU, also because of a cgroup quota. Needs Linux pressure stall information.
  round_trip_us: CPU time of a socket round trip between two threads, a probe of system call cost.
  others_disk_mib_per_s: Disk traffic of other processes.
series.csv:
  second: Start of the interval, from the start of the measured phase. Empty intervals have rows too.
  length_s: One second, or 0.1 s around the start and end of a fault.
  operation: An operation type, or `all` for their total.
  acknowledged failed unknown: >-
    Responses in this interval, including those to warm-up requests. Timeouts after the last
    interval appear only in `trials.csv`.
  response_p50_us response_p99_us response_max_us service_p99_us: Latency of operations acknowledged in this interval.
processes.csv:
  process: A node (`n1`, `n2`, …), or `load` for all load generators together.
  cpu_user_s cpu_system_s: CPU time in the measured phase.
  resident_peak_mib: Peak resident memory.
hosts.csv:
  host: A [host](../testbed/machines.md) of the trial. Local and simulated trials have no rows.
  hardware: CPU model, usable cores, memory, kernel, and the file system of the nodes' data.
  hosted_nodes: The nodes that ran on it.
  generates_load: Whether it ran a load generator.
  cpu_share others_cpu_share: CPU time used by all programs, and by those outside the experiment.
  resident_peak_mib: Sum of the peak resident memory of its nodes and its agent.
  disk_mib_per_s: Disk reads and writes of its nodes and its agent.
  clock_offset_ms: Its wall clock minus the runner's.
  clock_uncertainty_ms: Half the fastest round trip to it; for a load host, also half the drift during the load.
counters.csv:
  counter: A [node metric](metrics.md), either a counter or the size of the block cache.
  value: Its increase in the measured phase, summed over the nodes.
faults.csv:
  fault: Fault type, such as `kill` or `disk slow`.
  node: The affected node, link (`n1 to n2`) or partition shape (`halves`).
  from_s to_s: Start and end, from the start of the measured phase.
  p99_before_us p99_during_us p99_after_us: >-
    p99 response time of all operations since the previous fault, during this one, and until the
    next.
  lost_during: Operations that failed or had an unknown outcome during the fault.
  longest_outage_s: >-
    Longest time in which some range had waiting or failing reads, or writes, and none succeeded.
    It lasts at least until the range's next request, so it depends on the rate and cannot be an
    objective. A failed request sent during an earlier fault counts for that fault. Tables show `≥`
    if the trial ended first.
  noticed_s: >-
    Time until half of the other nodes marked an affected node down; for `stop`, from the signal.
    Empty if fewer did, without load, or if an overlapping fault may have been the cause.
  recovered_s: >-
    Time from the start of the fault until one second with no failures, at least half the previous
    throughput, 90 % of requests within their previous p99, and half of the reads and of the writes
    within twice that (ten times if there are only one or two). Failed requests count until their
    deadline, so compare equal timeouts. The baseline needs several hundred requests of each type
    before the fault. Empty if the trial did not recover.
measures.csv:
  measure unit: Name and unit of an [experiment metric](measures.md).
  value: The value, or the mean of several samples.
  samples: Number of observations.
  p25 p75: Quartiles of the samples, where they exist.
  expected: Prediction of a published model, if there is one.
  gap_to_expected: Relative error, (value − expected) / expected.
  expected_source: The model's formula and source.
  about: Definition and precision of the measurement.
ledger.csv:
  fate: A category of the [write ledger](checks.md#the-write-ledger).
  writes: Acknowledged writes in that category, including preloaded records.
