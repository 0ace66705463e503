//! Kinds of operation, and percentiles of their latencies.

use super::{Latencies, OperationResult, Trial, usage};
use crate::collect::distinct;
use quorate_checks::latencies::quantile;

/// A quicker request has not stalled.
pub const STALL_US: u32 = 100_000;

/// Kinds of operation that have a latency, and all that write together.
pub const KINDS: [&str; 6] = ["read", "update", "insert", "read_modify_write", "delete", "write"];
/// [`KINDS`] and `scan`.
pub const ALL_KINDS: &[&str] =
    &["read", "update", "insert", "read_modify_write", "delete", "write", "scan"];

/// Names all kinds of operation together.
pub(crate) const ALL: &str = "all";

/// Kinds that only read; a target named `write` holds for all others.
const READING: [&str; 3] = ["read", "scan", "get"];

/// Whether `wanted` names operations of `kind`: itself, or `write` for every kind that writes.
pub(crate) fn is_kind(kind: &str, wanted: &str) -> bool {
    kind == wanted || wanted == ALL || (wanted == "write" && !READING.contains(&kind))
}

pub(crate) fn is_kind_name(word: &str) -> bool {
    word == ALL || ALL_KINDS.contains(&word)
}

/// The kinds of operation of these trials, in the order of first appearance.
pub(crate) fn kinds_of(trials: &[&Trial]) -> Vec<String> {
    let operations = trials.iter().flat_map(|trial| &trial.operations);
    distinct(operations.map(|operation| operation.kind.clone()))
}

/// Microseconds at a percentile of all operations. What was not acknowledged takes for ever.
pub(crate) fn of_all(operation: &OperationResult, percentile: f64) -> f64 {
    let of = &operation.outcomes;
    let all = of.acknowledged + of.failed + of.unknown;
    match percentile * (all as f64 / of.acknowledged as f64) {
        of_acknowledged @ ..=100.000_000_1 => at_percentile(&operation.response, of_acknowledged),
        _ => f64::INFINITY,
    }
}

/// Microseconds at a percentile from 0 to 100; not a number when the histogram is empty.
pub(crate) fn at_percentile(latencies: &Latencies, percentile: f64) -> f64 {
    if latencies.is_empty() {
        return f64::NAN;
    }
    quantile(latencies, percentile / 100.0) as f64
}

impl Trial {
    /// The results of the kinds that `wanted` names.
    pub(crate) fn operations_of(&self, wanted: &str) -> impl Iterator<Item = &OperationResult> {
        self.operations.iter().filter(move |it| is_kind(&it.kind, wanted))
    }

    /// Whether every read quorum intersects every write quorum.
    pub(crate) fn overlaps(&self) -> bool {
        self.by_paxos
            || self.judged.quorums_intersect.unwrap_or(self.cell.r + self.cell.w > self.cell.n)
    }

    /// Whether more than one operation in ten was not acknowledged, or nearly all of one kind,
    /// unless a backlog alone explains that.
    pub(crate) fn is_failing(&self) -> bool {
        let outcomes = || self.operations.iter().map(|operation| &operation.outcomes);
        let errors: u64 = outcomes().map(|it| it.failed + it.unknown).sum();
        // What waits in vain for its deadline looks like a backlog, although all else is quick.
        let is_quick = |it: &OperationResult| it.response.value_at_quantile(0.9) < STALL_US.into();
        if self.saturated && self.operations.iter().all(is_quick) {
            return 99 * errors > usage::acknowledged(self);
        }
        let lacks_a_kind = outcomes().any(|it| it.failed + it.unknown > 4 * it.acknowledged + 4);
        (!self.saturated || !self.faults.is_empty())
            && (9 * errors > usage::acknowledged(self) || lacks_a_kind)
    }

    /// The word for a trial that did not serve its load.
    pub fn trouble(&self) -> Option<&'static str> {
        if self.is_failing() { Some("FAILING") } else { self.saturated.then_some("SATURATED") }
    }
}
