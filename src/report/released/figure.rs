//! [`Figure`], the released form of a metric.

use super::trials::{each, records};
use crate::metric::{Metric, Unit};
use crate::record::{Quantity, Trial};
use quorate_checks::statistics::Comparison;
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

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

impl Figure {
    pub(super) fn metric(&self) -> Metric {
        match self {
            Figure::Latency { kind, percentile } => Metric::latency(kind, *percentile),
            Figure::Rate => Metric::rate(),
            Figure::Cpu => Metric::cpu(),
            Figure::Memory => Metric::memory(),
            Figure::Failed => Metric::failed(),
            Figure::FailedOfKind => Metric::failed_of_worst_kind(),
            Figure::FailedOf(kind) => Metric::failed_of(kind),
            Figure::Outage => Metric::stalls(),
            Figure::Overlap => Metric::overlap(),
            Figure::Measure(quantity) => Metric::from(*quantity),
        }
    }

    pub(super) fn from_metric(metric: &Metric) -> Figure {
        use Figure::{Cpu, Failed, FailedOfKind, Memory, Outage, Overlap, Rate};
        let mut plain = [Rate, Cpu, Memory, Failed, FailedOfKind, Outage, Overlap].into_iter();
        if let Some(figure) = plain.find(|it| it.metric() == *metric) {
            return figure;
        }
        match (metric.percentile(), metric.kind()) {
            (Some((kind, percentile)), _) => Figure::Latency { kind: kind.into(), percentile },
            (_, Some(kind)) if metric.is_of_failures() => Figure::FailedOf(kind.into()),
            _ => Figure::Measure(metric.quantity().unwrap_or_else(|| Quantity {
                name: intern(metric.name()),
                unit: intern(&metric.unit().symbol()),
                about: intern(&metric.words()),
            })),
        }
    }

    /// # Errors
    /// A sentence that says what is allowed.
    pub fn parse(name: &str) -> Result<Figure, String> {
        Ok(Figure::from_metric(&Metric::parse(name)?))
    }

    /// The kind of operation that it is about, such as `read` or `write`.
    pub fn kind(&self) -> Option<&str> {
        match self {
            Figure::Latency { kind, .. } | Figure::FailedOf(kind) => Some(kind),
            Figure::Measure(it) => it.name.get(..self.metric().kind()?.len()),
            _ => None,
        }
    }

    /// A client that waits asks nothing, so the slow times of a fault get too few requests.
    pub fn is_hidden_in(&self, trials: &[&Trial]) -> bool {
        let (metric, trials) = (self.metric(), records(trials));
        each(&trials).into_iter().any(|it| {
            let has_some = metric.is_share() && metric.of(it) > Some(0.0);
            it.cell.mode.is_closed()
                && !it.faults.is_empty()
                && (metric.timing().is_some() || has_some)
        })
    }

    /// None where the trial has nothing of the kind.
    pub fn of(&self, trial: &Trial) -> Option<f64> {
        self.metric().of(&trial.into())
    }

    /// The failures that a latency leaves out.
    pub fn failures(&self) -> Option<Figure> {
        self.metric().failures().as_ref().map(Figure::from_metric)
    }

    /// The share of operations that may fail before it says nothing.
    pub fn most_failed(&self) -> f64 {
        self.metric().tolerated_failures()
    }

    /// The repeats that a comparison needs.
    pub fn least_trials(&self) -> usize {
        self.metric().least_trials()
    }

    /// Compares two sides, if both have enough repeats for this figure. More loads are no repeats.
    pub fn compare(&self, a: &[Vec<f64>], b: &[Vec<f64>]) -> Option<Comparison> {
        self.metric().compare(a, b, false)
    }

    /// What several trials had together: their median, or the mean of rare events.
    pub fn middle(&self, values: &[f64]) -> Option<f64> {
        self.metric().middle(values)
    }

    /// Whether it is a rate of events of which a trial has few.
    pub fn is_rare(&self) -> bool {
        self.metric().is_rare()
    }

    /// If it is a mean of times that lacks the longest ones: the count of those.
    pub fn left_out(&self, trial: &Trial) -> Option<Figure> {
        self.metric().unfinished(&trial.into()).as_ref().map(Figure::from_metric)
    }

    /// The name in words: `read p99`, `CPU per operation`.
    pub fn words(&self) -> String {
        self.metric().words()
    }

    /// The name where no value follows it: `lost writes`.
    pub fn title(&self) -> String {
        self.metric().title()
    }

    /// The name with a value: `lost 3 writes`, `3 reads broke monotonic reads`.
    pub fn with_value(&self, shown: &str) -> String {
        let metric = self.metric();
        let suffixes = [1.0, 2.0].map(|it| metric.suffix(it));
        let mut counts = suffixes.iter().filter(|_| matches!(metric.unit(), Unit::Count(_)));
        let split = counts.find_map(|it| Some((shown.strip_suffix(it)?, it.as_str())));
        let (amount, suffix) = split.unwrap_or((shown, ""));
        metric.with_value(amount, suffix)
    }

    /// Whether it counts how often a promise was broken.
    pub fn counts_violations(&self) -> bool {
        self.metric().counts_violations()
    }

    /// A value with its unit.
    pub fn show(&self, value: f64) -> String {
        self.metric().show(value)
    }
}

/// The texts of a [`Quantity`] are static. Each distinct one is allocated once.
fn intern(text: &str) -> &'static str {
    static ALL: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut all = ALL.lock().unwrap_or_else(PoisonError::into_inner);
    let found = all.get(text).copied().unwrap_or_else(|| text.to_string().leak());
    all.insert(found);
    found
}
