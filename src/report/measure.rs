//! Measures: named numbers of a trial besides its latencies, the same on every backend.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One scalar of one trial. Every number is finite: a file could not carry another.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Measure {
    /// Lower-case letters, digits and `_`; with its unit last where that makes it clearer.
    pub name: String,
    pub unit: String,
    pub value: f64,
    /// How many observations the value is from: operations, observers, rounds.
    pub samples: u64,
    /// Where the middle half of the samples lies, where each is a number of its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub spread: Option<Spread>,
    /// What was counted, how, and how finely it could be seen.
    pub about: String,
    /// What a published formula predicts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<Expected>,
    /// Of a count of times that were cut off: each mean that lacks them, had they ended just then.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lower_bounds: BTreeMap<String, f64>,
    /// One of the cases that it counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
}

/// Quartiles of samples.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Spread {
    pub p25: f64,
    pub p75: f64,
}

/// A prediction, not a measurement.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expected {
    pub value: f64,
    /// The formula and who published it.
    pub source: String,
}

/// What is measured, by the same name and in the same unit on every backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quantity {
    pub name: &'static str,
    pub unit: &'static str,
    pub about: &'static str,
}

/// Defines quantities: constant, name, unit, and what is measured.
macro_rules! quantities {
    ($($constant:ident: $name:literal, $unit:literal, $about:literal;)*) => {
        $(pub const $constant: Quantity = Quantity { name: $name, unit: $unit, about: $about };)*
        /// All of them.
        pub const QUANTITIES: &[Quantity] = &[$($constant),*];
    };
}

quantities! {
    MESSAGES_PER_OPERATION: "messages_per_operation", "messages",
        "messages between nodes of every kind, heartbeats and gossip included, per \
         acknowledged operation";
    REQUEST_MESSAGES_PER_OPERATION: "request_messages_per_operation", "messages",
        "messages between nodes for requests and repairs, heartbeats and gossip left out, per \
         acknowledged operation";
    BYTES_PER_OPERATION: "bytes_per_operation", "B",
        "bytes of all messages between nodes as they are encoded, without framing and \
         transport, per acknowledged operation";
    NOT_FOUND_SHARE: "not_found_share", "share",
        "acknowledged reads that found no record, as a share of all acknowledged reads";
    STALE_READS_SHARE: "stale_reads_share", "share",
        "acknowledged reads whose value had been overwritten by a write that was acknowledged \
         before the read began, as a share of the reads that could be judged";
    STALE_READ_AGE_MS: "stale_read_age_ms", "ms",
        "from the acknowledgement of the first newer write until a stale read began";
    STALE_READ_VERSIONS: "stale_read_versions", "versions",
        "acknowledged writes that were newer than what a stale read returned";
    LOST_WRITES: "lost_writes", "writes",
        "acknowledged writes that no newer write had replaced, and that no copy has at the end, \
         when all nodes run again; also deletes that have left the value there";
    LOST_UPDATES: "lost_updates", "updates",
        "acknowledged read-modify-writes that were replaced by one that had not seen their result, \
         or that are gone with all that had seen it";
    LOST_UPDATES_SHARE: "lost_updates_share", "share",
        "lost updates as a share of the acknowledged updates that could be checked";
    SIBLINGS_PER_READ: "siblings_per_read", "values",
        "mean number of values that a read of an existing key returned; 1 means no conflict";
    METADATA_BYTES: "metadata_bytes", "B",
        "mean size of the context token and the versions that a read of an existing key \
         returned; a version that is the token itself counts once";
    VALUE_BYTES: "value_bytes", "B",
        "mean size of all values that a read of an existing key returned";
    RESURRECTED_ITEMS: "resurrected_items", "items",
        "items of shopping carts that a read returned after their removal was acknowledged";
    DIVERGED_KEYS: "diverged_keys", "keys",
        "keys of which the copies differ at the end";
    BROKEN_LINEARIZABILITY: "broken_linearizability", "keys",
        "keys for which no order of the operations explains every answer";
    BROKEN_READ_YOUR_WRITES: "broken_read_your_writes", "reads",
        "reads that did not show an earlier write of their client";
    BROKEN_MONOTONIC_READS: "broken_monotonic_reads", "reads",
        "reads that showed something older than an earlier read of their client";
    BROKEN_MONOTONIC_WRITES: "broken_monotonic_writes", "reads",
        "reads that showed a write after a later one of the same client had been seen";
    BROKEN_WRITES_FOLLOW_READS: "broken_writes_follow_reads", "reads",
        "reads that showed what a client had read, after its later write had been seen";
    FRESH_AT_ONCE_SHARE: "fresh_at_once_share", "share",
        "the share of reads that see a write, or a newer one, if they begin the moment it is \
         acknowledged: a line through the third of the reads that began soonest";
    VISIBILITY_P99_MS: "visibility_p99_ms", "ms",
        "from the acknowledgement of a write until 99 % of the reads that begin see it: \
         t-visibility";
    VISIBILITY_P999_MS: "visibility_p999_ms", "ms",
        "from the acknowledgement of a write until 99.9 % of the reads that begin see it";
    PREDICTION_ERROR_SHARE: "prediction_error_share", "share",
        "how far the measured share of fresh reads is from the predicted one: root mean square \
         over the points of the curve";
    READ_P99_MS: "read_p99_ms", "ms",
        "service time of reads at the 99th percentile";
    WRITE_P99_MS: "write_p99_ms", "ms",
        "service time of writes at the 99th percentile";
    WRITE_AMPLIFICATION: "write_amplification", "bytes by byte",
        "bytes that flushes and compactions wrote, per byte of keys and values that was committed \
         to the flushed memtables; the log is not in it";
    READ_AMPLIFICATION: "read_amplification", "probes per read",
        "1 for the table or memtable that has the key, plus the tables that the engine probed \
         without finding it, whether or not their filter saved the block read";
    SPACE_AMPLIFICATION: "space_amplification", "copies by record",
        "how many times the tables and large values hold each record of a replica, counting old \
         versions; independent of compression; sampled once a second, \
         or ten times with `matrix.operations`; \
         missing below 1, and where the workload inserts, deletes or has a `ttl_s`";
    FALSE_POSITIVE_SHARE: "reads_in_vain_share", "share",
        "tables that were read because of a false positive of their filter, as a share of the \
         tables that did not hold the key";
    WRITE_STALLS_MS: "write_stalls_ms", "ms",
        "for how long the engine throttled or stopped commits while it was measured, because \
         flushes or compactions were behind; the mean of the nodes";
    DISK_MIB: "disk_mib", "MiB",
        "space that all files of a node take at the end of the trial, including its write-ahead \
         log; the mean of the nodes";
    GC_PAUSE_SHARE: "gc_pause_share", "share",
        "time for which the garbage collector stopped a node's JVM, as a share of the measured \
         phase; the mean of the nodes";
    JIT_CPU_SHARE: "jit_cpu_share", "share",
        "the part of the servers' CPU time that the compiler threads of JVMs took; a few percent \
         at most once they are warm";
    PRIMING_S: "priming_s", "s",
        "with `prime_s`, for how long the trial's cluster was primed";
    UNSTEADY: "unsteady", "clusters",
        "with `prime_s`, 1 if that limit ended the priming before the cost of an operation was \
         steady, and otherwise 0";
    DIFFERING_KEYS: "differing_keys", "keys",
        "keys of which two owners held different records when they compared them; a key counts \
         for each pair of owners, and at each comparison until it is repaired";
    COMPARISON_BYTES: "comparison_bytes", "B",
        "bytes of all summaries and hashes that owners sent each other to find such keys";
    REPAIRED_RECORDS: "repaired_records", "records",
        "records sent to owners that had an older one or none";
    DETECTION_TIME_S: "detection_time_s", "s",
        "from the death of a node until another one marks it as down; a sample is one \
         observer that had not done so before";
    MISTAKEN_OBSERVERS: "mistaken_observers", "observers",
        "observers that had marked a node down before it crashed, and so give no detection time";
    UNDETECTED_DEATHS: "undetected_deaths", "deaths",
        "crashes, counted per observer, that were not detected before the node restarted, the \
         observer crashed or the trial ended; they make the detection time a lower bound";
    DETECTED_BY_ALL_S: "detected_by_all_s", "s",
        "from the death of a node until every other one has marked it as down, if all did";
    MOVING_TIME_S: "moving_time_s", "s",
        "from a change of the members, or the loss of a disk, until all data is where it belongs; \
         it begins with a wait for any earlier change, and of `write_timeout_ms`";
    CONVERGENCE_TIME_S: "convergence_time_s", "s",
        "with several data centres, from the end of the last fault until all hints are delivered; \
         polled every 0.1 s, and missing if the trial ends first";
    MOVING_P99_MS: "moving_p99_ms", "ms",
        "99th percentile of the response times of requests that were in flight while data moved; \
         a failed request counts with the time until it failed";
    MOVING_MAX_MS: "moving_max_ms", "ms",
        "longest response time of a request that was in flight while data moved";
    STREAMED_MIB: "streamed_mib", "MiB",
        "keys and records that nodes received for new ranges or an empty disk";
    MOVED_SHARE: "moved_share", "share",
        "replicas that joins and leaves assign to another node, as a share of all replicas; \
         computed from the placement";
    BALANCE: "balance", "mean/max",
        "mean share of the token space, or under `ranges` of the loaded records, that a node \
         stores, counting all replicas, divided by the largest share; 1 is even; computed from the \
         placement before any join or leave";
    OPERATIONS_LEFT: "operations_left", "operations",
        "operations of a count or a trace that had not been sent when `phases.measure_s` was over";
    RECORDS_PER_SCAN: "records_per_scan", "records",
        "mean number of records that a scan returned";
    UNENDED_MOVES: "unended_moves", "moves",
        "membership changes or disk recoveries still in progress when the trial ended; they make \
         the moving time a lower bound";
    MISTAKES_PER_PEER_HOUR: "mistakes_per_peer_hour", "1/h",
        "false positives (a live peer marked down) per hour and pair of running nodes; with fewer \
         `heartbeat_peers` than nodes, most pairs are affected only through gossip";
    MISTAKE_DURATION_S: "mistake_duration_s", "s",
        "from the moment when a node marks a live peer as down until it hears from it again";
    UNENDED_MISTAKES: "unended_mistakes", "mistakes",
        "false positives cut off by a crash or the end of the trial that outlasted all others or \
         would raise the mean by 5 %; they make the duration a lower bound";
    LASTING_MISTAKES: "lasting_mistakes", "mistakes",
        "unended false positives longer than ten heartbeats and twice any that ended; a \
         persistent false positive counts once, so the rate then cannot rank detectors";
    ROUNDS_TO_INFORM_ALL: "rounds_to_inform_all", "rounds",
        "gossip rounds until every node knows what one of them has announced";
    UNHEARD_ANNOUNCEMENTS: "unheard_announcements", "announcements",
        "announcements that had not reached every node when their source crashed or the trial \
         ended, and that outlasted all others or would raise the mean by 5 %; they make the \
         number of rounds a lower bound";
    BYTES_PER_NODE_S: "bytes_per_node_s", "B/s",
        "bytes of all messages that a node sends to others in a second, as they are encoded";
    MEMBERSHIP_MESSAGES_PER_NODE_S: "membership_messages_per_node_s", "1/s",
        "heartbeats and messages of gossip that a node sends to others in a second";
}

/// The promises that a history is judged by, and what is counted where one is broken.
pub const PROMISES: &[(&str, Quantity)] = &[
    ("linearizable", BROKEN_LINEARIZABILITY),
    ("read_your_writes", BROKEN_READ_YOUR_WRITES),
    ("monotonic_reads", BROKEN_MONOTONIC_READS),
    ("monotonic_writes", BROKEN_MONOTONIC_WRITES),
    ("writes_follow_reads", BROKEN_WRITES_FOLLOW_READS),
    ("no_lost_updates", LOST_UPDATES),
    ("durability", LOST_WRITES),
    ("convergence", DIVERGED_KEYS),
];

/// Figures, each with a count of what had not ended and so makes it too low.
pub const LEFT_OUT: [(Quantity, Quantity); 6] = [
    (MOVING_TIME_S, UNENDED_MOVES),
    (DETECTION_TIME_S, UNDETECTED_DEATHS),
    (DETECTED_BY_ALL_S, UNDETECTED_DEATHS),
    (MISTAKE_DURATION_S, UNENDED_MISTAKES),
    (MISTAKES_PER_PEER_HOUR, LASTING_MISTAKES),
    (ROUNDS_TO_INFORM_ALL, UNHEARD_ANNOUNCEMENTS),
];

/// Means of bad events, each with how frequent these are. Without any, the mean counts as 0.
pub const OF_EVENTS: [(Quantity, Quantity); 3] = [
    (STALE_READ_AGE_MS, STALE_READS_SHARE),
    (STALE_READ_VERSIONS, STALE_READS_SHARE),
    (MISTAKE_DURATION_S, MISTAKES_PER_PEER_HOUR),
];

/// The promises to a client that comes back.
pub const SESSIONS: [Quantity; 4] = [
    BROKEN_READ_YOUR_WRITES,
    BROKEN_MONOTONIC_READS,
    BROKEN_MONOTONIC_WRITES,
    BROKEN_WRITES_FOLLOW_READS,
];

impl Quantity {
    /// A value from this many samples.
    pub fn of(&self, value: f64, samples: u64) -> Measure {
        Measure {
            name: self.name.to_string(),
            unit: self.unit.to_string(),
            value,
            samples,
            spread: None,
            about: self.about.to_string(),
            expected: None,
            lower_bounds: BTreeMap::new(),
            example: None,
        }
    }

    /// `part` divided by `whole`. None if `whole` is 0.
    pub fn ratio(&self, part: f64, whole: u64) -> Option<Measure> {
        (whole > 0).then(|| self.of(part / whole as f64, whole))
    }

    /// How many times were cut off after longer than any of those that ended; or than their mean,
    /// if these would raise it by a twentieth.
    pub fn outlasting(&self, mean: Quantity, cut_off: &[f64], ended: &[f64]) -> Measure {
        let longest = ended.iter().copied().fold(0.0, f64::max);
        let usual = mean.mean(ended).map_or(0.0, |it| it.value);
        let above = |time: f64| cut_off.iter().filter(move |it| **it > time);
        let raised = mean.mean(&Vec::from_iter(above(usual).chain(ended).copied()));
        let matters = raised.is_some_and(|it| it.value > 1.05 * usual);
        let count = above(if matters { usual } else { longest }).count();
        self.of(count as f64, (count + ended.len()) as u64).bounding(mean, ended, cut_off)
    }

    /// The mean of samples with their quartiles. None of nothing.
    pub fn mean(&self, samples: &[f64]) -> Option<Measure> {
        let mut sorted = samples.to_vec();
        sorted.sort_by(f64::total_cmp);
        let spread = Spread { p25: quantile(&sorted, 0.25)?, p75: quantile(&sorted, 0.75)? };
        let mean = sorted.iter().sum::<f64>() / sorted.len() as f64;
        Some(Measure { spread: Some(spread), ..self.of(mean, sorted.len() as u64) })
    }
}

/// Interpolates between neighbours.
fn quantile(sorted: &[f64], share: f64) -> Option<f64> {
    let place = share * sorted.len().checked_sub(1)? as f64;
    let (below, above) = (sorted[place.floor() as usize], sorted[place.ceil() as usize]);
    Some(below + (above - below) * place.fract())
}

impl Measure {
    /// With the lower bound of a mean, if this counts times that it lacks.
    #[must_use]
    pub fn bounding(mut self, mean: Quantity, ended: &[f64], cut_off: &[f64]) -> Measure {
        let bound = mean.mean(&[ended, cut_off].concat()).filter(|_| self.value > 0.0);
        self.lower_bounds.extend(bound.map(|it| (it.name, it.value)));
        self
    }

    /// Whether the mean of the trials stands for them, and not their median.
    pub(crate) fn is_averaged(&self) -> bool {
        crate::answer::Figure::parse(&self.name).is_ok_and(|it| it.is_averaged())
    }

    /// With the prediction of a formula.
    #[must_use]
    pub fn expecting(self, value: f64, source: impl Into<String>) -> Measure {
        Measure { expected: Some(Expected { value, source: source.into() }), ..self }
    }

    /// With a remark on how it was measured.
    #[must_use]
    pub fn noting(mut self, note: &str) -> Measure {
        self.about.push_str("; ");
        self.about.push_str(note);
        self
    }

    /// The name in words, without the unit: `detection time`.
    pub(super) fn words(&self) -> String {
        let bare = self.name.strip_suffix(&format!("_{}", self.unit)).unwrap_or(&self.name);
        bare.replace('_', " ")
    }

    /// Why it cannot be written to a file, if it cannot.
    pub(super) fn problem(&self) -> Option<String> {
        let Measure { name, value, spread, expected, .. } = self;
        let letter = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
        if name.is_empty() || !name.chars().all(letter) {
            return Some(format!(
                "the measure's name {name:?} is not of lower-case letters, digits and `_`"
            ));
        }
        let quartiles = spread.iter().flat_map(|it| [it.p25, it.p75]);
        let mut numbers = quartiles.chain(expected.iter().map(|it| it.value)).chain([*value]);
        let found = numbers.find(|number| !number.is_finite())?;
        Some(format!("the measure `{name}` has {found}, which is no finite number"))
    }
}

/// How far `value` is from `reference`, as a share of it. None where that has no meaning.
pub(super) fn gap(value: f64, reference: f64) -> Option<f64> {
    (reference != 0.0).then(|| (value - reference) / reference.abs())
}

/// A group of measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum MeasureKind {
    /// Messages and bytes between nodes by acknowledged operation.
    Messages,
    /// The share of stale reads. Loads the records anew for each trial, and needs values that name
    /// their writer.
    Staleness,
    /// Violations of durability and consistency guarantees, and stale reads. At the end all nodes
    /// are restarted and every replica is read.
    Promises,
    /// How soon after its acknowledgement a write is seen, beside what a model (PBS) predicts from
    /// the delays of the messages. Needs `read_fanout: all`, and `load.read_back`, so that reads
    /// come soon after writes.
    Prediction,
    /// How long the others take to notice a killed node. Needs a `kill` among the faults. Also
    /// how often they are mistaken, and for how long.
    Detection,
    /// Gossip rounds until all nodes learn of a restart, and membership traffic. Simulation only;
    /// needs a `kill` with `restart_after_s`.
    Gossip,
    /// Write, read and space amplification, write stalls and disk space. Real nodes with `lsm`
    /// only; other stores have only disk space.
    Storage,
    /// What anti-entropy finds and what that costs: keys that differ between their owners, bytes to
    /// find them, records sent to repair them. Real nodes only.
    Repair,
}

impl MeasureKind {
    /// Whether it tells how stale reads are.
    pub fn judges_reads(self) -> bool {
        matches!(self, MeasureKind::Staleness | MeasureKind::Promises)
    }

    /// Whether it needs the history of all operations.
    pub fn needs_history(self) -> bool {
        self.judges_reads() || self == MeasureKind::Prediction
    }

    /// The group that has this quantity.
    pub fn of(quantity: &Quantity) -> MeasureKind {
        if PROMISES.iter().any(|(_, it)| it == quantity) {
            return MeasureKind::Promises;
        }
        match *quantity {
            MESSAGES_PER_OPERATION | REQUEST_MESSAGES_PER_OPERATION | BYTES_PER_OPERATION => {
                MeasureKind::Messages
            }
            LOST_UPDATES_SHARE | RESURRECTED_ITEMS | SIBLINGS_PER_READ | METADATA_BYTES
            | VALUE_BYTES | CONVERGENCE_TIME_S => MeasureKind::Promises,
            STALE_READS_SHARE | STALE_READ_AGE_MS | STALE_READ_VERSIONS => MeasureKind::Staleness,
            FRESH_AT_ONCE_SHARE
            | VISIBILITY_P99_MS
            | VISIBILITY_P999_MS
            | PREDICTION_ERROR_SHARE
            | READ_P99_MS
            | WRITE_P99_MS => MeasureKind::Prediction,
            DETECTION_TIME_S
            | DETECTED_BY_ALL_S
            | UNDETECTED_DEATHS
            | MISTAKEN_OBSERVERS
            | MISTAKES_PER_PEER_HOUR
            | UNENDED_MISTAKES
            | LASTING_MISTAKES
            | MISTAKE_DURATION_S => MeasureKind::Detection,
            ROUNDS_TO_INFORM_ALL
            | UNHEARD_ANNOUNCEMENTS
            | BYTES_PER_NODE_S
            | MEMBERSHIP_MESSAGES_PER_NODE_S => MeasureKind::Gossip,
            DIFFERING_KEYS | COMPARISON_BYTES | REPAIRED_RECORDS => MeasureKind::Repair,
            _ => MeasureKind::Storage,
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_mean_comes_with_the_middle_half_of_its_samples() {
        let measure = DETECTION_TIME_S.mean(&[4.0, 1.0, 2.0, 3.0, 10.0]).unwrap();
        assert_eq!((measure.value, measure.samples), (4.0, 5));
        assert_eq!(measure.spread, Some(Spread { p25: 2.0, p75: 4.0 }));
        let two = DETECTION_TIME_S.mean(&[1.0, 2.0]).unwrap();
        assert_eq!(two.spread, Some(Spread { p25: 1.25, p75: 1.75 }));
        assert_eq!(DETECTION_TIME_S.mean(&[]), None);
        assert_eq!(MESSAGES_PER_OPERATION.ratio(3.0, 0), None);
        assert_eq!(MESSAGES_PER_OPERATION.ratio(3.0, 2).unwrap().value, 1.5);
    }

    #[test]
    fn a_gap_is_a_share_of_the_reference() {
        assert_eq!(gap(1.5, 1.0), Some(0.5));
        assert_eq!(gap(-3.0, -2.0), Some(-0.5));
        assert_eq!(gap(1.0, 0.0), None);
    }

    #[test]
    fn what_cannot_be_written_has_a_reason() {
        let good = STALE_READS_SHARE.of(0.0, 5);
        assert_eq!(good.problem(), None);
        assert!(STALE_READS_SHARE.of(f64::NAN, 5).problem().unwrap().contains("NaN"));
        assert!(good.clone().expecting(f64::INFINITY, "").problem().unwrap().contains("inf"));
        let shouted = Measure { name: "Stale reads".to_string(), ..good };
        assert!(shouted.problem().unwrap().contains("Stale reads"));
    }

    #[test]
    fn what_a_reader_of_the_file_gets_is_what_was_written() {
        let whole = DETECTION_TIME_S.mean(&[1.0, 2.0]).unwrap().expecting(1.4, "a formula");
        for measure in [whole, STALE_READS_SHARE.of(0.1, 7).noting("reads of one run")] {
            let text = serde_json::to_string(&measure).unwrap();
            assert_eq!(serde_json::from_str::<Measure>(&text).unwrap(), measure);
        }
    }
}
