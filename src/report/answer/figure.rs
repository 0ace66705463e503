//! The figures that an answer may be about, by the names that the YAML has for them.

use super::implied::MOST_FAILED;
use super::statistics::{Comparison, compare, compare_sums, zeros_agree};
use crate::measure::{
    BROKEN_LINEARIZABILITY, LEFT_OUT, LOST_WRITES, METADATA_BYTES, MISTAKES_PER_PEER_HOUR,
    MOVED_SHARE, MOVING_P99_MS, NOT_FOUND_SHARE, OF_EVENTS, Quantity, STALE_READ_VERSIONS,
    STALE_READS_SHARE, STREAMED_MIB, UNENDED_MISTAKES,
};
use crate::trial::{Mode, OperationResult, Trial};
use crate::{group, number, verdict};

/// A quicker request has not stalled.
pub const STALL_US: u32 = 100_000;
/// Clients also spend time between their requests. So a failure explains at most this much.
const LONGEST_FAILURE_S: f64 = 5.0;

/// For how many seconds the average client of a closed loop has stalled, and whether an outage went
/// on to the end.
pub(super) fn hidden_outages(trial: &Trial) -> (f64, bool) {
    let Mode::Closed { outstanding } = trial.cell.mode else { return (0.0, false) };
    let mut impacts = trial.faults.iter().filter_map(|fault| fault.impact.as_ref());
    let stalled_s = impacts.clone().fold(0.0, |sum, it| sum + it.stalled_s);
    let stalled_s = stalls_of_any_cause(trial, outstanding).max(stalled_s);
    (stalled_s / f64::from(outstanding), impacts.any(|it| it.outage_goes_on))
}

/// In seconds, of all clients together. The median tells what is usual.
fn stalls_of_any_cause(trial: &Trial, outstanding: u32) -> f64 {
    let (mut busy_us, mut stalled_us, mut lost) = (0.0, 0.0, 0.0);
    for all in &trial.operations {
        let least_us = (10 * all.response.value_at_quantile(0.5)).max(STALL_US.into());
        for it in all.response.iter_recorded() {
            let us = it.value_iterated_to() as f64 * it.count_at_value() as f64;
            busy_us += us;
            stalled_us += if it.value_iterated_to() >= least_us { us } else { 0.0 };
        }
        lost += (all.outcomes.failed + all.outcomes.unknown) as f64;
    }
    // Failures have no histogram, but the rest of the clients' time was theirs.
    let rest_s = f64::from(outstanding) * trial.measured_s - busy_us / 1e6;
    let are_slow = rest_s >= lost * f64::from(STALL_US) / 1e6;
    stalled_us / 1e6 + if are_slow { rest_s.min(lost * LONGEST_FAILURE_S) } else { 0.0 }
}

pub(super) fn has_lost_writes(trial: &Trial) -> bool {
    Figure::Measure(LOST_WRITES).of(trial) > Some(0.0)
}

pub(super) fn no_write_succeeded(trial: &Trial) -> bool {
    none_succeeded(trial, "write")
}

fn not_found(trial: &Trial) -> f64 {
    let reads = || trial.operations.iter().filter(|all| all.kind.starts_with("read"));
    let all: u64 = reads().map(|all| all.outcomes.acknowledged).sum();
    reads().map(|all| all.outcomes.not_found).sum::<u64>() as f64 / all.max(1) as f64
}

fn none_succeeded(trial: &Trial, kind: &str) -> bool {
    let operations = trial.operations.iter().filter(|all| verdict::is_kind(&all.kind, kind));
    operations.filter_map(|it| failed([it])).reduce(f64::min) == Some(1.0)
}

/// Their share of failed operations. None: there were no operations.
fn failed<'a>(kinds: impl IntoIterator<Item = &'a OperationResult>) -> Option<f64> {
    let (mut lost, mut done) = (0, 0);
    for OperationResult { outcomes, .. } in kinds {
        lost += outcomes.failed + outcomes.unknown;
        done += outcomes.acknowledged;
    }
    (lost + done > 0).then(|| lost as f64 / (lost + done) as f64)
}

/// One number of a trial.
#[derive(Clone, Debug, PartialEq)]
pub enum Figure {
    /// Response time at a percentile, in milliseconds. `write` stands for all writes together,
    /// but a ceiling holds for each kind of them.
    Latency { kind: String, percentile: f64 },
    /// Acknowledged operations per second.
    Rate,
    /// CPU time of all nodes per acknowledged operation, in microseconds.
    Cpu,
    /// Peak memory of all nodes together, in MiB.
    Memory,
    /// Operations that were not acknowledged, as a share of all.
    Failed,
    /// The same of the kind that fails most. Rare writes can all fail beside many reads.
    FailedOfKind,
    /// The same of one kind, or of all writes together.
    FailedOf(String),
    /// The outages of a closed loop, as a share of the time. Its clients wait, so few of
    /// their operations fail.
    Outage,
    /// 1 if a read has a copy in common with the last write before it. 0 if R + W ≤ N, or if a
    /// stale read was seen all the same.
    Overlap,
    /// Any other named quantity: what `measure` asks for, or such as `read.mean`.
    Measure(Quantity),
}

/// Kinds of operation that have a latency, and all that write together.
pub const KINDS: [&str; 6] = ["read", "update", "insert", "read_modify_write", "delete", "write"];
/// [`KINDS`] and `scan`.
pub const ALL_KINDS: &[&str] =
    &["read", "update", "insert", "read_modify_write", "delete", "write", "scan"];

/// What stands before `allowed:` where a name is wrong.
pub(crate) fn did_you_mean<'a>(found: &str, known: impl Iterator<Item = &'a str>) -> String {
    let known: Vec<&str> = known.collect();
    let longer = || known.iter().copied().find(|name| found.len() > 3 && name.contains(found));
    let near = quorate_schema::nearest(found, known.iter().copied()).or_else(longer);
    near.map_or(";".to_string(), |name| format!(", did you mean `{name}`?"))
}

impl Figure {
    /// A client that waits asks nothing, so the slow times of a fault get too few requests.
    pub fn is_hidden_in(&self, trials: &[&Trial]) -> bool {
        let hides = |it: &&Trial| it.cell.mode.is_closed() && !it.faults.is_empty();
        let has_some = |it: &&Trial| self.is_share() && self.of(it) > Some(0.0);
        trials.iter().any(|it| hides(it) && (self.timing().is_some() || has_some(it)))
    }

    /// None where the trial has nothing of the kind.
    pub fn of(&self, trial: &Trial) -> Option<f64> {
        if let Some(derived) = self.derived() {
            return derived.of(trial).filter(|it| it.is_finite());
        }
        let value = match self {
            Figure::Latency { .. } => self.timing()?.ms(trial)?,
            Figure::Rate if trial.cell.mode == Mode::Idle => return None,
            Figure::Rate => group::achieved(trial),
            Figure::Cpu => {
                Some(group::server_cpu_per_operation_us(trial)).filter(|it| *it > 0.0)?
            }
            Figure::Memory => Some(group::server_memory_mib(trial)).filter(|it| *it > 0.0)?,
            Figure::Failed => failed(&trial.operations)?,
            Figure::FailedOfKind => {
                trial.operations.iter().filter_map(|it| failed([it])).reduce(f64::max)?
            }
            Figure::FailedOf(kind) => {
                let kinds = trial.operations.iter().filter(|all| verdict::is_kind(&all.kind, kind));
                failed(kinds).unwrap_or(0.0)
            }
            Figure::Outage => hidden_outages(trial).0 / trial.measured_s,
            Figure::Overlap if stale_reads(trial) > 0.0 || !trial.overlaps() => 0.0,
            Figure::Overlap if trial.judged.stale_in_warm_up.is_some() => 0.0,
            Figure::Overlap if no_write_succeeded(trial) || none_succeeded(trial, "read") => {
                return None;
            }
            Figure::Overlap => 1.0,
            Figure::Measure(NOT_FOUND_SHARE) => not_found(trial),
            Figure::Measure(_) if self.left_out(trial).is_some() => return None,
            Figure::Measure(quantity) => {
                let Some(found) = trial.measures.iter().find(|it| it.name == quantity.name) else {
                    let (_, events) = OF_EVENTS.iter().find(|(mean, _)| mean == quantity)?;
                    return Figure::Measure(*events).of(trial).filter(|it| *it == 0.0);
                };
                let value = found.value;
                // The next read of a lost write would have broken it.
                if *quantity == BROKEN_LINEARIZABILITY && value == 0.0 && has_lost_writes(trial) {
                    return None;
                }
                // The loading and the warm-up say nothing of writes that all failed.
                let is_untested = (self.counts_violations() || *quantity == STALE_READS_SHARE)
                    && no_write_succeeded(trial);
                Some(value).filter(|value| *value > 0.0 || !is_untested)?
            }
        };
        value.is_finite().then_some(value)
    }

    /// A latency of all writes as that of each kind, as a ceiling takes it. Others as they are.
    pub(super) fn by_kind(&self, trials: &[&Trial]) -> Vec<Figure> {
        let Figure::Latency { kind, percentile } = self else { return vec![self.clone()] };
        let absent = trials.iter().flat_map(|trial| trial.judged.absent.clone());
        let kinds = group::distinct(group::kinds_of(trials).into_iter().chain(absent));
        let kinds = kinds.into_iter().filter(|it| verdict::is_kind(it, kind));
        kinds.map(|kind| Figure::Latency { kind, percentile: *percentile }).collect()
    }

    /// A mean of bad events is of the trials that had some, if any had.
    pub(super) fn telling<'a>(&self, mut trials: Vec<&'a Trial>) -> Vec<&'a Trial> {
        if trials.iter().any(|it| self.applies_to(it)) {
            trials.retain(|it| self.applies_to(it));
        }
        let events = OF_EVENTS.iter().find(|(mean, _)| *self == Figure::Measure(*mean));
        let count = |trial: &Trial| Figure::Measure(events?.1).of(trial);
        if trials.iter().any(|it| count(it) > Some(0.0)) {
            trials.retain(|it| count(it) != Some(0.0));
        }
        trials
    }

    /// The failures that a latency leaves out.
    pub fn failures(&self) -> Option<Figure> {
        Some(Figure::FailedOf(self.timing()?.kind.to_string()))
    }

    /// The share of operations that may fail before it says nothing. Those that fail may be the
    /// slow ones, so it is at most half of the tail above a percentile.
    pub fn most_failed(&self) -> f64 {
        match self {
            Figure::Latency { percentile, .. } => {
                ((100.0 - percentile) / 200.0).clamp(1e-6, MOST_FAILED)
            }
            _ => MOST_FAILED,
        }
    }

    /// A percentile jumps between quick and slow requests, so two trials may agree by chance.
    pub fn least_trials(&self) -> usize {
        if self.timing().is_some() { 3 } else { 1 }
    }

    /// [`compare`], if both sides have enough repeats for this figure. More loads are no repeats.
    pub fn compare(&self, a: &[Vec<f64>], b: &[Vec<f64>]) -> Option<Comparison> {
        let has_enough =
            |cells: &[Vec<f64>]| cells.iter().any(|it| it.len() >= self.least_trials());
        (has_enough(a) && has_enough(b) && (!self.is_of_events() || zeros_agree(a, b)))
            .then(|| if self.adds_up() { compare_sums(a, b) } else { compare(a, b) })?
    }

    pub(super) fn is_of_failures(&self) -> bool {
        matches!(self, Figure::Failed | Figure::FailedOfKind | Figure::FailedOf(_))
    }

    pub(crate) fn is_share(&self) -> bool {
        self.is_of_failures() || matches!(self, Figure::Measure(it) if it.unit == "share")
    }

    /// What several trials had together. The median would hide events that most of them lack.
    pub fn middle(&self, values: &[f64]) -> Option<f64> {
        let mean = || values.iter().sum::<f64>() / values.len() as f64;
        (self.is_averaged() && !values.is_empty()).then(mean).or_else(|| number::median(values))
    }

    /// Whether it is a mean of bad events, such as the age of stale reads.
    pub(crate) fn is_of_events(&self) -> bool {
        OF_EVENTS.iter().any(|(mean, _)| *self == Figure::Measure(*mean))
    }

    /// Trials with few events mostly lack the long ones, so their median would be too low.
    pub(crate) fn is_averaged(&self) -> bool {
        self.is_rare() || self.is_of_events()
    }

    /// Whether it is a rate of events of which a trial has few.
    pub fn is_rare(&self) -> bool {
        *self == Figure::Measure(MISTAKES_PER_PEER_HOUR)
    }

    /// If it is a mean of times that lacks the longest ones: the count of those.
    pub fn left_out(&self, trial: &Trial) -> Option<Figure> {
        let (mean, count) = LEFT_OUT.iter().find(|(mean, _)| *self == Figure::Measure(*mean))?;
        // In older results, who holds everybody for dead detects a death in no time.
        let is_zero = !self.is_rare()
            && trial.measures.iter().any(|it| it.name == mean.name && it.value == 0.0);
        let counts = [*count].into_iter().chain(is_zero.then_some(UNENDED_MISTAKES));
        counts.map(Figure::Measure).find(|count| count.of(trial) > Some(0.0))
    }

    /// The name in words: `read p99`, `CPU per operation`.
    pub fn words(&self) -> String {
        match self {
            Figure::Latency { kind, percentile } => {
                format!("{} {}", kind.replace('_', " "), number::percentile(*percentile))
            }
            Figure::Rate => "throughput".to_string(),
            Figure::Cpu => "CPU per operation".to_string(),
            Figure::Memory => "memory".to_string(),
            Figure::Failed => "failed operations".to_string(),
            Figure::FailedOfKind => "failed operations of one kind".to_string(),
            Figure::FailedOf(kind) => format!("failed {}s", kind.replace('_', " ")),
            Figure::Outage => "time in stalls".to_string(),
            Figure::Overlap => "fresh copies".to_string(),
            Figure::Measure(it) if self.derived().is_some() => it.about.to_string(),
            Figure::Measure(STALE_READ_VERSIONS) => "mean lag of stale reads".to_string(),
            Figure::Measure(it) if self.is_of_events() => {
                format!("mean {}", it.of(0.0, 0).words())
            }
            Figure::Measure(quantity) => quantity.of(0.0, 0).words(),
        }
    }

    /// The name where no value follows it: `lost writes`, since the unit is all that tells it from
    /// `lost updates`.
    pub fn title(&self) -> String {
        let is_left_out = |it| LEFT_OUT.iter().any(|(_, count)| count == it);
        match self {
            Figure::Measure(it)
                if self.counts_violations()
                    || is_left_out(it)
                    || ["keys", "records", "observers"].contains(&it.unit) =>
            {
                it.name.replace('_', " ")
            }
            Figure::Measure(MISTAKES_PER_PEER_HOUR) => "false-positive rate".to_string(),
            Figure::Measure(STREAMED_MIB) => "data streamed".to_string(),
            Figure::Measure(MOVED_SHARE) => "replicas moved".to_string(),
            Figure::Measure(MOVING_P99_MS) => "p99 during the move".to_string(),
            Figure::Measure(METADATA_BYTES) => "metadata size".to_string(),
            Figure::Failed => "share of failed operations".to_string(),
            _ => self.words(),
        }
    }

    /// The name with a value: `lost 3 writes`, `3 reads broke monotonic reads`.
    pub fn with_value(&self, shown: &str) -> String {
        match self.title().strip_prefix("broken ") {
            Some(promise) => format!("{shown} broke {promise}"),
            None if LEFT_OUT.iter().any(|it| *self == Figure::Measure(it.1)) => {
                let (number, unit) = shown.rsplit_once(' ').unwrap_or((shown, ""));
                format!("{number} {} {unit}", self.words())
            }
            None => {
                // `messages per operation 2.03`: the name has said the unit.
                let (words, unit) = (self.words(), shown.rsplit_once(' '));
                let first = words.split(' ').next().unwrap_or_default();
                let plain = unit.filter(|(_, it)| first == *it || first == format!("{it}s"));
                format!("{words} {}", plain.map_or(shown, |(number, _)| number))
            }
        }
    }

    /// Whether it counts how often a promise was broken.
    pub fn counts_violations(&self) -> bool {
        let mut promises = crate::measure::PROMISES.iter();
        promises.any(|(_, it)| *self == Figure::Measure(*it) && it.unit != "share")
    }

    /// Whether any value above 0 is a counterexample to a promise.
    pub(crate) fn is_of_promises(&self) -> bool {
        let is_stale = matches!(self, Figure::Measure(it) if it.name.starts_with("stale_"));
        self.counts_violations() || is_stale || *self == Figure::Overlap
    }

    /// What to say in place of medians that are all 0, if some trial had more, calm or not:
    /// `up to 1 key in 2 of 5 trials`.
    pub(crate) fn seldom(&self, medians: &[f64], trials: &[&Trial]) -> Option<String> {
        let all: Vec<f64> = trials.iter().filter_map(|trial| self.of(trial)).collect();
        let some = all.iter().filter(|value| **value > 0.0).count();
        let most = self.show(number::spread(&all)?.1);
        let is_hidden = some > 0 && number::spread(medians) == Some((0.0, 0.0));
        is_hidden.then(|| format!("up to {most} in {some} of {} trials", all.len()))
    }

    /// The unit of [`Figure::number`].
    pub(crate) fn unit(&self) -> &'static str {
        match self {
            Figure::Latency { .. } => "ms",
            Figure::Rate => "op/s",
            Figure::Cpu => "µs",
            Figure::Memory => "MiB",
            Figure::Overlap => "",
            Figure::Measure(it) if !self.is_share() => it.unit,
            _ => "%",
        }
    }

    /// The name and unit for a column or an axis, such as `read p99 (ms)`.
    pub(crate) fn heading(&self) -> String {
        match (self.title(), self.unit()) {
            _ if *self == Figure::Overlap => "stale reads".to_string(),
            _ if *self == Figure::Failed => "failed (%)".to_string(),
            (title, _) if self.is_rare() => format!("{title} (1/h per peer)"),
            (title, unit) if self.is_factor() || title.split(' ').any(|it| it == unit) => title,
            (title, unit) => format!("{title} ({unit})"),
        }
    }

    /// Whether its values need no unit.
    fn is_factor(&self) -> bool {
        let Figure::Measure(it) = self else { return false };
        it.unit.is_empty() || it.name.ends_with("_amplification")
    }

    /// A value for a sentence that has named the metric.
    pub(crate) fn brief(&self, value: f64) -> String {
        if self.is_factor() { self.number(value) } else { self.show(value) }
    }

    /// A value as [`Figure::show`] rounds it, without the unit.
    pub(crate) fn number(&self, value: f64) -> String {
        self.show(value).split([' ', '/']).next().unwrap_or_default().to_string()
    }

    /// A value with its unit.
    pub fn show(&self, value: f64) -> String {
        match self {
            Figure::Latency { .. } => format!("{} ms", number::ms(value * 1_000.0)),
            Figure::Rate => format!("{} operations/s", number::count(value)),
            Figure::Cpu => format!("{} µs", number::significant(round(value, 3))),
            Figure::Memory => format!("{} MiB", number::grouped(value)),
            Figure::Overlap => number::grouped(value),
            Figure::Failed | Figure::FailedOfKind | Figure::FailedOf(_) | Figure::Outage => {
                share(value)
            }
            Figure::Measure(Quantity { unit: "ms", .. }) if self.derived().is_some() => {
                format!("{} ms", number::ms(value * 1_000.0))
            }
            Figure::Measure(Quantity { unit: "op/s", .. }) => Figure::Rate.show(value),
            Figure::Measure(Quantity { unit: "", .. }) => number::significant(value),
            Figure::Measure(quantity) if quantity.unit == "share" => share(value),
            Figure::Measure(quantity) => {
                let value = if self.counts_violations() { value } else { round(value, 3) };
                let (value, unit) = (number::significant(value), quantity.unit);
                let one = unit.strip_suffix('s').filter(|it| value == "1" && it.len() > 2);
                let unit = one.unwrap_or(unit);
                // `3.8/h` and not `3.8 1/h`.
                unit.strip_prefix('1')
                    .map_or_else(|| format!("{value} {unit}"), |per| value.clone() + per)
            }
        }
    }

    /// How much one of the figure's units is of the unit that a condition names. None where it
    /// cannot have that unit.
    pub(super) fn scale(&self, unit: &str) -> Option<f64> {
        match (self, unit) {
            (_, "") | (Figure::Latency { .. }, "ms") | (Figure::Cpu, "us" | "µs") => Some(1.0),
            (Figure::Latency { .. } | Figure::Measure(Quantity { unit: "ms", .. }), "s") => {
                Some(1_000.0)
            }
            (Figure::Measure(Quantity { unit: "s", .. }), "ms") => Some(0.001),
            (
                Figure::Latency { .. } | Figure::Measure(Quantity { unit: "ms", .. }),
                "us" | "µs",
            ) => Some(0.001),
            (Figure::Rate | Figure::Measure(Quantity { unit: "op/s", .. }), "/s")
            | (Figure::Memory, "MiB") => Some(1.0),
            (_, "%") if self.is_share() => Some(0.01),
            (Figure::Measure(Quantity { unit: own, .. }), _)
                if *own == unit || own.strip_prefix('1') == Some(unit) =>
            {
                Some(1.0)
            }
            _ => None,
        }
    }
}

/// The share of stale reads, where it was measured.
pub(super) fn stale_reads(trial: &Trial) -> f64 {
    let measure = trial.measures.iter().find(|measure| measure.name == STALE_READS_SHARE.name);
    measure.map_or(0.0, |measure| measure.value)
}

fn share(value: f64) -> String {
    format!("{} %", number::significant(round(value * 100.0, 2)))
}

/// To so many significant digits.
fn round(value: f64, digits: i32) -> f64 {
    if value == 0.0 || !value.is_finite() {
        return value;
    }
    let scale = 10_f64.powi(digits - 1 - value.abs().log10().floor() as i32);
    (value * scale).round() / scale
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_name_that_is_no_figure_says_what_is_allowed() {
        for (name, said) in [
            ("cpu", "`cpu_us_per_op`"),
            ("raed.p99", "did you mean `read`?"),
            ("read.p101", "such as `p99.9`"),
            ("read.99", "such as `p99.9`"),
        ] {
            let message = Figure::parse(name).unwrap_err();
            assert!(message.contains(said), "{name}: {message}");
        }
    }

    #[test]
    fn values_have_few_digits_and_their_unit() {
        let shown = |name: &str, value: f64| Figure::parse(name).unwrap().show(value);
        assert_eq!(shown("read.p99", 2.3456), "2.35 ms");
        assert_eq!(shown("cpu_us_per_op", 95.432), "95.4 µs");
        assert_eq!(shown("stale_reads", 0.001_234), "0.12 %");
        assert_eq!(shown("rate", 12_345.6), "12,346 operations/s");
        assert_eq!(shown("detection_time_s", 1.0), "1 s");
        assert_eq!(shown("lost_writes", 1.0), "1 write");
        assert_eq!(shown("mistakes_per_peer_hour", 3.8), "3.8/h");
    }

    #[test]
    fn a_detector_does_not_win_by_varying_more() {
        let [wide, narrow] = [[0.1, 2.1], [0.9, 1.0]].map(|it| [it.repeat(20)]);
        let time = Figure::parse("detection_time_s").unwrap();
        assert!(time.compare(&wide, &narrow).unwrap().ratio() > 1.1);
    }
}
