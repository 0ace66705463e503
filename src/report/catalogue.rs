//! The metrics of a run: their names, and the one value that tables and figures show for a cell.

use crate::answer::{ALL_KINDS, Figure, did_you_mean};
use crate::derived::{COUNTER, Derived, LONGEST_OUTAGE, SCALARS, is_kind_name};
use crate::group::distinct;
use crate::measure::{MeasureKind, NOT_FOUND_SHARE, QUANTITIES, STALE_READS_SHARE};
use crate::trial::Trial;
use crate::{number, verdict};
use quorate_checks::statistics::{mean_interval, median_interval};
use std::collections::BTreeSet;

const NAMED: [(&str, Figure); 4] = [
    ("rate", Figure::Rate),
    ("failed", Figure::Failed),
    ("cpu_us_per_op", Figure::Cpu),
    ("memory_mib", Figure::Memory),
];
/// What is listed for each kind of operation. Any other percentile can be asked for by name.
const OF_KINDS: [&str; 12] = [
    "p50",
    "p90",
    "p95",
    "p99",
    "p99.9",
    "max",
    "mean",
    "service.p50",
    "service.p99",
    "service.mean",
    "rate",
    "failed",
];

const ALLOWED: &str = "`rate`, `cpu_us_per_op`, `memory_mib`, `failed`, a latency such as \
                       `read.p99` or `write.mean`, or another metric of docs/metrics.md";

/// Every metric that some trial has.
pub(crate) fn metrics(trials: &[Trial]) -> Vec<Figure> {
    let mut names = Vec::from(NAMED.map(|it| it.0.to_string()));
    for kind in ALL_KINDS.iter().chain([&verdict::ALL]) {
        names.extend(OF_KINDS.map(|it| format!("{kind}.{it}")));
    }
    let plain = QUANTITIES.iter().map(|it| it.name).chain(["lag.p50", "lag.p99", "lag.max"]);
    names.extend(plain.chain(SCALARS.iter().map(|it| it.0)).map(String::from));
    let counters = BTreeSet::from_iter(trials.iter().flat_map(|it| it.counters.keys()));
    names.extend(counters.iter().map(|it| format!("{COUNTER}{it}")));
    let all = distinct(names.iter().filter_map(|name| Figure::parse(name).ok())).into_iter();
    all.filter(|metric| trials.iter().any(|it| metric.is_recorded(it))).collect()
}

/// The main metrics of each value of `measure` that the trials have.
pub(crate) fn headlines(trials: &[Trial]) -> Vec<Figure> {
    use crate::measure::*;
    let all = [
        FRESH_AT_ONCE_SHARE,
        VISIBILITY_P99_MS,
        STALE_READS_SHARE,
        LOST_WRITES,
        DETECTION_TIME_S,
        MISTAKES_PER_PEER_HOUR,
        ROUNDS_TO_INFORM_ALL,
        WRITE_AMPLIFICATION,
        SPACE_AMPLIFICATION,
        COMPARISON_BYTES,
        MESSAGES_PER_OPERATION,
    ];
    let all = all.into_iter().map(Figure::Measure);
    all.filter(|metric| trials.iter().any(|it| metric.is_recorded(it))).collect()
}

/// A metric over the trials of one cell.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Estimate {
    /// The median, or the mean of rare events.
    pub value: f64,
    pub trials: usize,
    /// The lowest and the highest trial.
    pub range: (f64, f64),
    /// The 95 % confidence interval of `value`. None of a single trial.
    pub interval: Option<(f64, f64)>,
}

impl Estimate {
    /// The median of values that are not negative.
    pub fn median(values: &[f64]) -> Option<Estimate> {
        let (value, range) = (number::median(values)?, number::spread(values)?);
        // Too few trials for ranks need a model, in which mean and median coincide.
        let interval = median_interval(values).or_else(|| match range.0 > 0.0 {
            true => mean_interval(&Vec::from_iter(values.iter().map(|it| it.ln())))
                .map(|(low, high)| (low.exp(), high.exp())),
            false => mean_interval(values),
        });
        Some(Estimate { value, trials: values.len(), range, interval }.up_to(f64::MAX))
    }

    /// Keeps the interval around the value, and within what the metric can be.
    fn up_to(self, most: f64) -> Estimate {
        let cut = |(low, high): (f64, f64)| {
            (low.max(0.0).min(self.value), high.min(most).max(self.value))
        };
        Estimate { interval: self.interval.map(cut), ..self }
    }
}

impl Figure {
    /// # Errors
    /// A sentence that says what is allowed.
    pub fn parse(name: &str) -> Result<Figure, String> {
        let measures = QUANTITIES.iter().map(|it| (it.name, *it));
        let measures =
            measures.chain([("not_found", NOT_FOUND_SHARE), ("stale_reads", STALE_READS_SHARE)]);
        let known = measures.map(|(name, it)| (name, Figure::Measure(it))).chain(NAMED);
        let found = known.clone().find(|it| it.0 == name).map(|it| it.1);
        let derived =
            || Some(Derived::parse(name).filter(|_| name != LONGEST_OUTAGE)?.figure(name));
        if let Some(figure) = found.or_else(derived) {
            return Ok(figure);
        }
        match name.split_once('.') {
            Some((verdict::ALL, "failed")) => Ok(Figure::Failed),
            Some((kind, "failed")) if is_kind_name(kind) => Ok(Figure::FailedOf(kind.to_string())),
            _ if name.split(['.', '_']).any(|word| word == "failed") => Err(format!(
                "found `{name}`; allowed: `failed`, or for one kind such as `write.failed`"
            )),
            Some((kind, rest)) if is_kind_name(kind) || kind == "lag" => {
                Err(format!("`{rest}` is no percentile; allowed: such as `p99.9`, `mean` or `max`"))
            }
            Some((kind, _)) => Err(quorate_schema::unknown("kind", kind, ALL_KINDS)),
            None if name.contains("outage") => Err(format!(
                "`{name}` depends on how often each range is asked, and cannot rank choices; \
                 allowed: `failed`, or a tail such as `write.p99` in an open loop"
            )),
            None => {
                let meant =
                    did_you_mean(name, known.map(|it| it.0).chain(SCALARS.iter().map(|it| it.0)));
                Err(format!("`{name}` is no figure of a trial{meant} allowed: {ALLOWED}"))
            }
        }
    }

    /// Its name in files and on the command line.
    pub(crate) fn name(&self) -> String {
        match self {
            Figure::Latency { kind, percentile: 100.0 } => format!("{kind}.max"),
            Figure::Latency { kind, percentile } => format!("{kind}.p{percentile}"),
            Figure::FailedOf(kind) => format!("{kind}.failed"),
            Figure::Measure(it) => it.name.to_string(),
            _ => match NAMED.iter().find(|it| it.1 == *self) {
                Some((name, _)) => name.to_string(),
                None => self.words().replace(' ', "_"),
            },
        }
    }

    /// None if the trial has not measured it, or has none of the operations that it is about.
    pub(crate) fn value(&self, trial: &Trial) -> Option<f64> {
        self.applies_to(trial).then(|| self.of(trial))?
    }

    /// Whether it is a counter that this trial does not name, and so perhaps a misspelt one.
    pub(crate) fn is_unlisted(&self, trial: &Trial) -> bool {
        matches!(self.derived(), Some(Derived::Counter(name)) if !trial.counters.contains_key(name))
    }

    /// The value of `measure` that records it. None if it takes none.
    pub(crate) fn recorded_by(&self) -> Option<MeasureKind> {
        use crate::measure::*;
        match self {
            Figure::Measure(
                BALANCE | OPERATIONS_LEFT | NOT_FOUND_SHARE | RECORDS_PER_SCAN | MOVED_SHARE
                | MOVING_TIME_S | UNENDED_MOVES | MOVING_P99_MS | MOVING_MAX_MS | STREAMED_MIB
                | GC_PAUSE_SHARE | JIT_CPU_SHARE | PRIMING_S | UNSTEADY,
            ) => None,
            Figure::Measure(it) => QUANTITIES.contains(it).then(|| MeasureKind::of(it)),
            _ => None,
        }
    }

    /// Whether the trial has a value or a lower bound.
    pub(crate) fn is_recorded(&self, trial: &Trial) -> bool {
        !self.is_unlisted(trial) && (self.value(trial).is_some() || self.left_out(trial).is_some())
    }

    /// The value of a cell, given all its trials.
    pub(crate) fn estimate(&self, trials: &[&Trial]) -> Option<Estimate> {
        self.estimate_of(&Vec::from_iter(
            self.counted(trials).iter().filter_map(|it| self.value(it)),
        ))
    }

    /// The same, given the values of the trials that count.
    pub(crate) fn estimate_of(&self, values: &[f64]) -> Option<Estimate> {
        let mut found = Estimate::median(values)?;
        if self.is_averaged() {
            (found.value, found.interval) = (number::mean(values), mean_interval(values));
        }
        let is_fraction = (self.is_share() || self.is_computed()) && found.range.1 <= 1.0;
        Some(found.up_to(if is_fraction { 1.0 } else { f64::MAX }))
    }
}
