//! The metrics of a node, in the format of Prometheus.
//!
//! The driver counts in plain fields of its own, without locks or atomics. A scrape copies them
//! together with the engine's counters, and writes them out.

mod centers;
mod health;
mod jobs;
mod strategies;

use crate::inbox::{Kind, Report};
use crate::system::process::Process;
use prometheus_client::encoding::{EncodeMetric, MetricEncoder, NoLabelSet};
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::metrics::{MetricType, TypedMetric};
use prometheus_client::registry::{Metric, Registry};
use quorate_engine::Stats;
use quorate_protocol::{DelayHistogram, Health, Histogram, Outcomes};
use std::fmt;
use std::ops::RangeInclusive;

/// All metrics of a node at one moment.
pub struct Snapshot {
    pub report: Report,
    pub engine: Stats,
    pub process: Process,
    pub ready: bool,
    pub serving: bool,
    pub has_blocking_reads: bool,
    pub credentials: crate::access::security::Status,
}

impl Snapshot {
    /// The text that Prometheus reads.
    pub fn render(&self) -> Result<String, fmt::Error> {
        let mut registry = Registry::with_prefix("quorate");
        requests(&mut registry, &self.report);
        redis(&mut registry, &self.report.driver.redis);
        replication(&mut registry, &self.report);
        peers(&mut registry, &self.report);
        centers::register(&mut registry, &self.report);
        jobs::register(&mut registry, &self.report);
        health::register(&mut registry, self);
        strategies::register(&mut registry);
        engine(&mut registry, &self.engine);
        process(&mut registry, &self.process);
        let labels = vec![
            ("node", self.report.node.id.to_string()),
            ("incarnation", self.report.node.incarnation.to_string()),
            ("version", env!("CARGO_PKG_VERSION").to_string()),
        ];
        let info = Family(vec![(labels, ConstGauge::new(1.0_f64))]);
        registry.register("node_info", "Always 1; the labels identify this process", info);
        let full = f64::from(u8::from(self.report.node.space != quorate_protocol::Space::Enough));
        let [ready, damaged] = [self.ready, self.report.driver.is_damaged].map(f64::from);
        gauges(
            &mut registry,
            [
                ("ready", "1 while this node can serve every key", ready),
                ("disk_nearly_full", "1 while low disk space blocks new values", full),
                ("disk_damaged", "1 while this node cannot read all its records", damaged),
            ],
        );
        let mut text = String::with_capacity(16 << 10);
        prometheus_client::encoding::text::encode(&mut text, &registry)?;
        Ok(text)
    }
}

/// Converts OpenMetrics to the Prometheus text format 0.0.4, in which the metadata of a counter
/// has the suffix of its samples.
pub fn to_prometheus_text(open_metrics: &str) -> String {
    let lines = open_metrics.lines().filter(|line| *line != "# EOF");
    let counters =
        lines.clone().filter_map(|it| it.strip_prefix("# TYPE ")?.strip_suffix(" counter"));
    let counters = Vec::from_iter(counters);
    let convert = |line: &str| match Vec::from_iter(line.splitn(4, ' '))[..] {
        ["#", keyword, name, rest] if counters.contains(&name) => {
            format!("# {keyword} {name}_total {rest}\n")
        }
        _ => format!("{line}\n"),
    };
    lines.map(convert).collect()
}

fn counters<const N: usize>(registry: &mut Registry, rows: [(&str, &str, u64); N]) {
    for (name, about, count) in rows {
        registry.register(name, about, ConstCounter::new(count));
    }
}

fn gauges<const N: usize>(registry: &mut Registry, rows: [(&str, &str, f64); N]) {
    for (name, about, value) in rows {
        registry.register(name, about, ConstGauge::new(value));
    }
}

/// A metric with one value for each set of labels.
#[derive(Debug)]
struct Family<M>(Vec<(Vec<(&'static str, String)>, M)>);

/// A family with one label. `metric` makes a metric of each row's value.
fn by<V, M>(
    label: &'static str,
    metric: fn(V) -> M,
    rows: impl IntoIterator<Item = (impl ToString, V)>,
) -> Family<M> {
    let row = |(value, it): (_, V)| (vec![(label, ToString::to_string(&value))], metric(it));
    Family(rows.into_iter().map(row).collect())
}

impl<M: Metric + TypedMetric> EncodeMetric for Family<M> {
    fn encode(&self, mut encoder: MetricEncoder) -> fmt::Result {
        let Family(rows) = self;
        // The encoder writes label values as they are.
        let escaped = |it: &str| it.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n");
        rows.iter().try_for_each(|(labels, metric)| {
            let labels = Vec::from_iter(labels.iter().map(|(name, it)| (*name, escaped(it))));
            metric.encode(encoder.encode_family(&labels)?)
        })
    }

    fn metric_type(&self) -> MetricType {
        M::TYPE
    }
}

fn requests(registry: &mut Registry, report: &Report) {
    let (node, driver) = (&report.node.counters, &report.driver);
    let kinds = [&node.gets, &node.puts, &node.deletes, &node.increments, &node.scans];
    let rows = Kind::ALL.into_iter().zip(kinds).flat_map(|(kind, outcomes)| {
        let overloaded = outcomes.overloaded + driver.writes_refused[kind as usize];
        by_outcome(&Outcomes { overloaded, ..*outcomes }).map(|(outcome, count)| {
            let labels = [("kind", kind.name()), ("outcome", outcome)];
            (labels.map(|(label, value)| (label, value.to_string())).into(), count)
        })
    });
    let rows = rows.map(|(labels, count)| (labels, ConstCounter::new(count))).collect();
    registry.register("requests", "Coordinated requests by kind and outcome", Family(rows));
    counters(
        registry,
        [("reads_coalesced", "Reads served by an identical concurrent read", driver.coalesced)],
    );
    let rows = Kind::ALL.map(|kind| (kind.name(), &driver.latencies[kind as usize]));
    registry.register(
        "request_duration_seconds",
        "Coordinator latency of successful requests, excluding socket queues",
        by("kind", Buckets::of_durations, rows),
    );
    gauges(
        registry,
        [
            ("requests_waiting", "Requests that have no reply yet", driver.waiting as f64),
            ("sessions", "Open client sessions", driver.sessions as f64),
            ("saves_waiting_bytes", "Bytes queued for the disk", driver.saves_bytes as f64),
            (
                "hottest_key_share",
                "Fraction of recent requests for the most popular key",
                driver.hot_keys.first().map_or(0.0, |(_, share)| *share),
            ),
        ],
    );
    let rows = [
        ("client", &driver.client_batches),
        ("peer", &driver.peer_batches),
        ("commit", &driver.commits),
    ];
    registry.register(
        "batch_size",
        "Requests of a client, messages of a peer, or records of a commit in one batch",
        by("of", Buckets::of_sizes, rows),
    );
}

fn redis(registry: &mut Registry, stats: &quorate_redis::Stats) {
    gauges(registry, [("redis_connections", "Open Redis connections", stats.connections as f64)]);
    counters(registry, [("redis_commands", "Redis commands answered", stats.commands)]);
    let errors = by("prefix", ConstCounter::new, stats.errors_by_prefix());
    registry.register("redis_errors", "Error replies to Redis commands, by prefix", errors);
}

fn by_outcome(outcomes: &Outcomes) -> [(&'static str, u64); 7] {
    [
        ("done", outcomes.done),
        ("invalid", outcomes.invalid),
        ("too_few_replicas", outcomes.too_few_replicas),
        ("overloaded", outcomes.overloaded),
        ("rate_limited", outcomes.rate_limited),
        ("timed_out", outcomes.timed_out),
        ("refused", outcomes.refused),
    ]
}

fn replication(registry: &mut Registry, report: &Report) {
    let node = &report.node;
    let of = &node.counters;
    let silent = "Replicas that had not acknowledged a successful write by its deadline";
    counters(
        registry,
        [
            ("hedges", "Hedged reads and writes", of.hedges),
            ("read_repairs", "Reads that found differing replicas", of.read_repairs),
            ("repair_merges", "Records sent to stale replicas by reads", of.repair_merges),
            ("never_acknowledged", silent, of.never_acknowledged),
            ("hints", "Hints kept for replicas that missed a write", of.hints),
            ("hints_done", "Hints delivered", of.hints_done),
            ("hints_dropped", "Hints and fallback copies dropped", of.hints_dropped),
            ("copies_held", "Writes saved for owners that were down", of.copies_held),
            ("copies_returned", "Fallback copies returned to owners", of.copies_returned),
            ("comparisons", "Anti-entropy comparisons started", of.comparisons),
            ("comparison_bytes", "Bytes of hashes sent in comparisons", of.comparison_bytes),
            ("differing_keys", "Keys that differed in comparisons", of.differing_keys),
            ("tombstones_collected", "Tombstones and expired values removed", of.collected),
            ("cleaned_up", "Records removed because their range has moved away", of.cleaned_up),
            ("streamed_bytes", "Bytes read for new ranges or an empty disk", of.streamed_bytes),
            ("late_answers", "Replies received after their round ended", of.late_dropped),
            ("unchanged", "Writes that changed nothing and were not saved", of.unchanged),
            ("copies_dropped", "Duplicate batches dropped", of.copies_dropped),
            ("clock_drift_dropped", "Batches dropped for clock skew", of.clock_drift_dropped),
            ("pauses", "Pauses detected in this process", of.pauses),
        ],
    );
    let behind = node.behind.iter().map(|(peer, for_us)| (peer, *for_us as f64 / 1e6));
    let about = "Time since a replica was known to have missed writes, by `peer`";
    registry.register("behind_seconds", about, by("peer", ConstGauge::new, behind));
    let refusals = [
        ("other_epoch", of.refused_other_epoch),
        ("clock_ahead", of.clock_drift_dropped),
        ("other_ballot", of.refused_ballot),
        ("not_owner", of.refused_not_owner),
        ("overloaded", of.refused_overloaded),
        ("expired", of.refused_expired),
        ("storage", of.refused_storage),
        ("resolver", of.refused_resolver),
    ];
    let about = "Requests that this replica refused, by reason";
    registry.register("replica_refusals", about, by("reason", ConstCounter::new, refusals));
    let about = "How long after the reply the remaining replicas acknowledged a write";
    registry.register("replica_lag_seconds", about, Buckets::of_durations(&of.lag));
    registry.register(
        "message_delay_seconds",
        "One-way delay of peer messages, measured with both wall clocks",
        by("kind", Buckets::of_delays, of.delays.named()),
    );
    let in_flight = [
        ("reads", node.in_flight.reads as f64),
        ("writes", node.in_flight.writes as f64),
        ("lingering", node.in_flight.lingering as f64),
        ("loads", node.in_flight.loads as f64),
        ("saves", node.in_flight.saves as f64),
        ("queued", node.in_flight.queued as f64),
    ];
    let about = "Requests and storage operations that are not finished";
    registry.register("in_flight", about, by("what", ConstGauge::new, in_flight));
}

fn peers(registry: &mut Registry, report: &Report) {
    let (node, driver) = (&report.node, &report.driver);
    let states = Health::NAMES.map(|state| {
        let others = node.members.iter().filter(|member| member.id != node.id);
        (state, others.filter(|member| member.health.name() == state).count() as f64)
    });
    registry.register("peers", "Peers by state", by("state", ConstGauge::new, states));
    let dropped = driver.dropped.iter().map(|(peer, count)| (peer, *count));
    registry.register(
        "peer_messages_dropped",
        "Messages dropped because of a full queue or a missing connection, by `peer`",
        by("peer", ConstCounter::new, dropped),
    );
    let owed = node
        .members
        .iter()
        .map(|it| (it.id, node.unacknowledged.get(&it.id).map_or(0.0, |us| *us as f64 / 1e6)));
    let about = "Age of the oldest write that a replica has not acknowledged";
    registry.register("unacknowledged_seconds", about, by("peer", ConstGauge::new, owed));
    let parts = node.counters.differing_parts.iter().map(|(peer, count)| (peer, *count));
    let about = "Merkle tree leaves in which a replica lacked records, by `peer`";
    registry.register("differing_leaves", about, by("peer", ConstCounter::new, parts));
    let sent = &driver.sent;
    counters(
        registry,
        [
            ("peer_requests_sent", "Request messages sent to peers", sent.requests),
            ("peer_heartbeats_sent", "Heartbeats sent", sent.heartbeats),
            ("peer_gossip_sent", "Gossip messages sent", sent.gossip),
            ("peer_detector_sent", "Messages of failure detectors sent", report.detector_messages),
            ("peer_bytes_sent", "Bytes of batches for peers, as encoded", sent.bytes),
            ("peer_messages_malformed", "Undecodable messages", driver.malformed),
        ],
    );
}

fn engine(registry: &mut Registry, of: &Stats) {
    let false_positives = "Tables read although they did not hold the key";
    counters(
        registry,
        [
            ("engine_writes", "Records written", of.writes),
            ("engine_reads", "Records read", of.reads),
            ("engine_wal_bytes", "Bytes appended to the log", of.wal_bytes),
            ("engine_wal_syncs", "Fsyncs of the log", of.wal_syncs),
            ("engine_flushes", "Memtables flushed", of.flushes),
            ("engine_flushed_bytes", "Bytes of flushed tables", of.flushed_bytes),
            ("engine_flush_input_bytes", "User bytes flushed", of.flush_input_bytes),
            ("engine_compactions", "Compactions done", of.compactions),
            ("engine_compaction_read_bytes", "Compaction input", of.compaction_read_bytes),
            ("engine_compaction_written_bytes", "Compaction output", of.compaction_written_bytes),
            ("engine_moved_bytes", "Bytes moved to a level without a rewrite", of.moved_bytes),
            ("engine_cache_hits", "Records and blocks found in the cache", of.cache_hits),
            ("engine_cache_misses", "Blocks read from files", of.cache_misses),
            // The laboratory reads these two. Dashboards have their twins in seconds.
            ("engine_slowed_us", "Commit delay in microseconds", of.slowed_us),
            ("engine_stalled_us", "Commit stalls in microseconds", of.stalled_us),
            ("engine_bloom_negatives", "Tables that a filter ruled out", of.bloom_negatives),
            ("engine_bloom_false_positives", false_positives, of.bloom_false_positives),
        ],
    );
    for (name, about, us) in [
        ("engine_slowed_seconds", "Time by which the engine delayed commits", of.slowed_us),
        ("engine_stalled_seconds", "Time that commits waited for a flush", of.stalled_us),
    ] {
        registry.register(name, about, ConstCounter::new(us as f64 / 1e6));
    }
    let (memory, stall_s) = (of.table_memory_bytes as f64, of.longest_stall_us as f64 / 1e6);
    gauges(
        registry,
        [
            ("engine_memtable_bytes", "Bytes in memtables", of.memtable_bytes as f64),
            ("engine_table_bytes", "Bytes in sorted tables", of.table_bytes as f64),
            ("engine_value_bytes", "Bytes in files of large values", of.value_bytes as f64),
            ("engine_dead_value_bytes", "Dead bytes in value files", of.dead_value_bytes as f64),
            ("engine_spare_bytes", "Files kept for new tables", of.spare_bytes as f64),
            ("engine_table_entries", "Entries in sorted tables", of.table_entries as f64),
            ("engine_table_memory_bytes", "Filters and indexes outside the cache", memory),
            ("engine_cache_bytes", "Bytes in the block cache", of.cache_bytes as f64),
            ("engine_longest_stall_seconds", "Longest wait of a commit for a flush", stall_s),
        ],
    );
    let tables = of.tables_per_level.iter().map(|count| *count as f64).enumerate();
    let tables = by("level", ConstGauge::new, tables);
    registry.register("engine_tables", "Sorted tables by `level`", tables);
}

fn process(registry: &mut Registry, process: &Process) {
    registry.register("process_cpu_seconds", "CPU time used", ConstCounter::new(process.cpu_s));
    if let Some(bytes) = process.resident_bytes {
        gauges(registry, [("process_resident_bytes", "Resident memory", bytes as f64)]);
    }
    if let Some(bytes) = process.allocated_bytes {
        gauges(
            registry,
            [("process_allocated_bytes", "Memory in use, without memtables", bytes as f64)],
        );
    }
}

/// A histogram. Prometheus wants the same buckets at every scrape.
#[derive(Debug)]
struct Buckets {
    sum: f64,
    count: u64,
    /// The upper end of each bucket, and what lies in it.
    buckets: Vec<(f64, u64)>,
}

impl Buckets {
    /// Microseconds, shown as seconds in buckets from 16 µs to 17 s.
    fn of_durations(histogram: &Histogram) -> Self {
        Buckets::of_powers(histogram, 4..=24, 1e-6, 0)
    }

    /// Counts, in buckets from 0 to 65,535.
    fn of_sizes(histogram: &Histogram) -> Self {
        Buckets::of_powers(histogram, 0..=16, 1.0, 1)
    }

    /// A bucket for each of these powers of two. `scale` multiplies the recorded numbers; the
    /// largest one of a bucket is by `below` less than its power.
    fn of_powers(
        histogram: &Histogram,
        powers: RangeInclusive<usize>,
        scale: f64,
        below: u64,
    ) -> Self {
        let counts = &histogram.buckets;
        let (first, last) = (*powers.start(), *powers.end());
        let bucket = |power: usize| {
            let count = if power == first { counts[..=first].iter().sum() } else { counts[power] };
            (((1u64 << power) - below) as f64 * scale, count)
        };
        let mut buckets: Vec<(f64, u64)> = powers.map(bucket).collect();
        buckets.push((f64::INFINITY, counts[last + 1..].iter().sum()));
        Buckets { sum: histogram.sum_us as f64 * scale, count: histogram.count, buckets }
    }

    fn of_delays(histogram: &DelayHistogram) -> Self {
        let in_seconds = |(end_us, count): (f64, u64)| (end_us / 1e6, count);
        let buckets: Vec<(f64, u64)> = histogram.buckets().map(in_seconds).collect();
        let count = buckets.iter().map(|(_, count)| count).sum();
        Buckets { sum: histogram.sum_us as f64 / 1e6, count, buckets }
    }
}

impl TypedMetric for Buckets {
    const TYPE: MetricType = MetricType::Histogram;
}

impl EncodeMetric for Buckets {
    fn encode(&self, mut encoder: MetricEncoder) -> fmt::Result {
        encoder.encode_histogram::<NoLabelSet>(self.sum, self.count, &self.buckets, None)
    }

    fn metric_type(&self) -> MetricType {
        Self::TYPE
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn buckets_are_cumulative_and_complete() {
        let text = |values: &[u64], buckets: fn(&Histogram) -> Buckets| {
            let mut histogram = Histogram::default();
            values.iter().for_each(|value| histogram.record(*value));
            let mut registry = Registry::default();
            registry.register("h", "about", buckets(&histogram));
            let mut text = String::new();
            prometheus_client::encoding::text::encode(&mut text, &registry).unwrap();
            text
        };
        let sizes = text(&[0, 1, 1, 3, 4, 1 << 20], Buckets::of_sizes);
        for line in ["{le=\"0.0\"} 1", "{le=\"1.0\"} 3", "{le=\"3.0\"} 4", "{le=\"+Inf\"} 6"] {
            assert!(sizes.contains(line), "{line}: {sizes}");
        }
        let durations = text(&[1, 15, 16, 1_000_000, 4_000_000_000], Buckets::of_durations);
        for line in ["{le=\"0.000016\"} 2", "{le=\"0.000032\"} 3", "{le=\"+Inf\"} 5"] {
            assert!(durations.contains(line), "{line}: {durations}");
        }
    }
}
