//! A row of the registry, and the handle on it.

use super::Unit;
use crate::record::{MeasureKind, Quantity, Span, Trial, Value, bare_name};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// With fewer flushes per node, a trial sees only a part of one compaction cycle.
pub const LEAST_FLUSHES: f64 = 30.0;

/// Which values are better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Direction {
    Lower,
    Higher,
}

/// How the values of several trials combine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Scale {
    /// Varies by a factor; compared by geometric means.
    Ratio,
    /// A share, count or waiting time; compared by arithmetic means.
    Additive,
    /// Counts violations of a guarantee. One trial is enough to break a limit.
    Invariant,
}

/// The minimum sample, without which a good value means nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LeastSample {
    Nothing,
    /// So many acknowledged operations in the median trial.
    OperationsPerTrial(u64),
    /// Enough operations to reach the percentile.
    Tail,
    /// [`LEAST_FLUSHES`], and as many writes as there are records.
    Compactions,
    Operations,
    ReadsAfterWrites,
    SessionReads,
    ConcurrentUpdates,
}

/// What can make a value look better than it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Bias {
    /// Failing operations instead of serving them.
    Failures,
    /// Reads that find nothing because records were lost.
    EmptyReads,
    /// Other activity on the machine.
    Machine,
}

/// One number of a histogram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Statistic {
    Percentile(f64),
    Mean,
}

/// A latency of acknowledged operations.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timing<'a> {
    pub kind: &'a str,
    /// Counted from the send, and not from the intended start.
    pub is_service: bool,
    pub statistic: Statistic,
}

type Function = dyn Fn(&Trial) -> Value + Send + Sync + RefUnwindSafe;

/// How a trial's value is obtained.
#[derive(Clone)]
pub(super) enum Source {
    /// The trial has recorded it under the metric's name.
    Recorded,
    Timing {
        kind: String,
        is_service: bool,
        statistic: Statistic,
    },
    /// The throughput of one kind of operation.
    Rate(String),
    /// The share of the operations of one kind that failed.
    Failed(String),
    /// A counter of the nodes.
    Counter(String),
    /// Another metric, in a part of the trial.
    Window(Metric, Span),
    Function(Arc<Function>),
}

/// Where a metric comes from, and what may name it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    BuiltIn,
    /// Built in, and can be drawn but not ranked.
    Unranked,
    /// Registered at run time.
    Added,
}

/// How a value is rounded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Digits {
    /// Three significant ones.
    Usual,
    /// As in the tables of latencies.
    Latency,
    /// Four significant ones, or all before the point.
    Full,
    Whole,
}

/// How a sentence joins the name and a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phrase {
    /// `read p99 2.35 ms`.
    NameFirst,
    /// `messages per operation 2.03`.
    WithoutUnit,
    /// `3 undetected deaths`.
    NumberFirst,
    /// `3 reads broke monotonic reads`.
    Broke(&'static str),
}

/// A row of the registry.
#[derive(Clone)]
pub struct Definition {
    pub(super) name: String,
    pub(super) unit: Unit,
    pub(super) direction: Direction,
    pub(super) scale: Scale,
    pub(super) least: LeastSample,
    pub(super) source: Source,
    pub(super) standing: Standing,
    pub(super) biases: &'static [Bias],
    /// Its constant, if the laboratory records it among a trial's measures.
    pub(super) quantity: Option<Quantity>,
    /// The value of `measure` that records it.
    pub(super) group: Option<MeasureKind>,
    /// The count of what had not ended, and so makes it too low.
    pub(super) censored_by: Option<Quantity>,
    /// What stands for a censored value. None: its lower bound does.
    pub(super) unended: Option<&'static str>,
    /// If it is a mean of bad events: how frequent these are.
    pub(super) events: Option<Quantity>,
    /// It is a latency that is censored where it falls on failed operations.
    pub(super) has_failures_as_slowest: bool,
    pub(super) is_share_of_failures: bool,
    pub(super) is_counterexample: bool,
    pub(super) is_rare: bool,
    pub(super) follows_from_settings: bool,
    /// The name before a value, and by itself.
    pub(super) words: String,
    pub(super) title: String,
    pub(super) heading: Option<&'static str>,
    /// Its values need no unit.
    pub(super) is_factor: bool,
    pub(super) digits: Digits,
    pub(super) phrase: Phrase,
}

impl Definition {
    /// A metric that trials record under its name. On the scale of ratios it is not negative.
    pub fn new(name: &str, unit: Unit, direction: Direction, scale: Scale) -> Self {
        let words = bare_name(name, &unit.symbol());
        let is_count = matches!(unit, Unit::Count(_));
        let is_invariant = scale == Scale::Invariant;
        Definition {
            name: name.to_string(),
            direction,
            scale,
            least: LeastSample::Nothing,
            source: Source::Recorded,
            standing: Standing::BuiltIn,
            biases: if is_invariant {
                &[Bias::Failures]
            } else {
                &[Bias::Failures, Bias::EmptyReads]
            },
            quantity: None,
            group: None,
            censored_by: None,
            unended: Some("unfinished"),
            events: None,
            has_failures_as_slowest: false,
            is_share_of_failures: false,
            is_counterexample: is_invariant,
            is_rare: false,
            follows_from_settings: false,
            // The unit is all that tells `lost writes` from `lost updates`.
            title: if is_count { name.replace('_', " ") } else { words.clone() },
            words,
            heading: None,
            is_factor: unit == Unit::None,
            digits: if is_invariant || unit == Unit::None { Digits::Full } else { Digits::Usual },
            phrase: Phrase::NameFirst,
            unit,
        }
    }

    #[must_use]
    pub fn needs(self, least: LeastSample) -> Self {
        Definition { least, ..self }
    }

    /// With another name in sentences, tables and figures.
    #[must_use]
    pub fn called(self, words: &str) -> Self {
        Definition { words: words.into(), ..self.titled(words) }
    }

    /// If so, a censored value stands for failed operations, which are slower than any limit.
    #[must_use]
    pub fn with_failures_as_slowest(self, is_so: bool) -> Self {
        let unended = if is_so { Some("among failures") } else { self.unended };
        Definition { has_failures_as_slowest: is_so, unended, ..self }
    }

    /// Computed from what a trial has recorded otherwise.
    #[must_use]
    pub fn computed<V: Into<Value>>(
        self,
        of: impl Fn(&Trial) -> V + Send + Sync + RefUnwindSafe + 'static,
    ) -> Self {
        self.obtained(Source::Function(Arc::new(move |trial| of(trial).into())))
    }

    pub(super) fn obtained(self, source: Source) -> Self {
        Definition { source, ..self }
    }

    pub(crate) fn titled(self, title: &str) -> Self {
        Definition { title: title.into(), ..self }
    }

    pub(super) fn headed(self, heading: &'static str) -> Self {
        Definition { heading: Some(heading), ..self }
    }

    pub(super) fn factor(self) -> Self {
        Definition { is_factor: true, ..self }
    }

    pub(super) fn rounded(self, digits: Digits) -> Self {
        Definition { digits, ..self }
    }

    pub(super) fn phrased(self, phrase: Phrase) -> Self {
        Definition { phrase, ..self }
    }

    pub(super) fn biased(self, biases: &'static [Bias]) -> Self {
        Definition { biases, ..self }
    }

    /// It also depends on what else the machine does.
    pub(super) fn timed(self) -> Self {
        self.biased(&[Bias::Failures, Bias::EmptyReads, Bias::Machine])
    }

    pub(super) fn under(self, group: MeasureKind) -> Self {
        Definition { group: Some(group), ..self }
    }

    pub(super) fn censored_by(self, count: Quantity) -> Self {
        Definition { censored_by: Some(count), ..self }
    }

    pub(super) fn unended(self, word: Option<&'static str>) -> Self {
        Definition { unended: word, ..self }
    }

    pub(super) fn mean_of(self, events: Quantity) -> Self {
        Definition { events: Some(events), ..self }
    }

    /// Any value above 0 is a counterexample to freshness.
    pub(super) fn of_stale_reads(self) -> Self {
        let row = self.needs(LeastSample::ReadsAfterWrites).biased(&[Bias::Failures]);
        Definition { is_counterexample: true, ..row }
    }

    pub(super) fn of_failures(self) -> Self {
        Definition { is_share_of_failures: true, ..self.biased(&[Bias::EmptyReads]) }
    }

    pub(super) fn rare(self) -> Self {
        Definition { is_rare: true, ..self }
    }

    pub(super) fn of_settings(self) -> Self {
        Definition { follows_from_settings: true, ..self }
    }

    pub(super) fn unranked(self) -> Self {
        Definition { standing: Standing::Unranked, ..self }
    }
}

/// One number of a trial, by its row in the registry. Metrics of one name are equal.
#[derive(Clone)]
pub struct Metric(pub(super) Arc<Definition>);

impl Metric {
    pub(super) fn new(row: Definition) -> Self {
        Metric(Arc::new(row))
    }

    /// Its name in files and on the command line.
    pub fn name(&self) -> &str {
        &self.0.name
    }

    pub fn unit(&self) -> &Unit {
        &self.0.unit
    }

    pub fn direction(&self) -> Direction {
        self.0.direction
    }

    pub fn scale(&self) -> Scale {
        self.0.scale
    }

    pub fn least_sample(&self) -> LeastSample {
        self.0.least
    }

    pub(crate) fn higher_is_better(&self) -> bool {
        self.0.direction == Direction::Higher
    }

    /// Its constant in [`recorded`](super::recorded), if it has one.
    pub fn quantity(&self) -> Option<Quantity> {
        self.0.quantity
    }

    /// The value of `measure` that records it. None if it takes none.
    pub fn recorded_by(&self) -> Option<MeasureKind> {
        self.0.group
    }

    pub(crate) fn is_added(&self) -> bool {
        self.0.standing == Standing::Added
    }

    pub(crate) fn has_bias(&self, bias: Bias) -> bool {
        self.0.biases.contains(&bias)
    }

    /// Whether it depends on what else the machine does.
    pub(crate) fn is_timed(&self) -> bool {
        self.has_bias(Bias::Machine)
    }

    /// Whether it follows from the settings of a trial, so that no disturbance can change it.
    pub(crate) fn is_computed(&self) -> bool {
        self.0.follows_from_settings
    }

    /// Whether trials are compared by their arithmetic mean.
    pub(crate) fn adds_up(&self) -> bool {
        self.0.scale != Scale::Ratio
    }

    pub(crate) fn is_share(&self) -> bool {
        self.0.unit == Unit::Share
    }

    pub(crate) fn has_failures_as_slowest(&self) -> bool {
        self.0.has_failures_as_slowest
    }

    pub(crate) fn is_of_failures(&self) -> bool {
        self.0.is_share_of_failures
    }

    /// Whether it is a mean of bad events, such as the age of stale reads.
    pub(crate) fn is_of_events(&self) -> bool {
        self.0.events.is_some()
    }

    /// Whether it is a rate of events of which a trial has few.
    pub(crate) fn is_rare(&self) -> bool {
        self.0.is_rare
    }

    /// Whether it counts how often a promise was broken.
    pub fn counts_violations(&self) -> bool {
        self.0.scale == Scale::Invariant && !self.higher_is_better()
    }

    /// Whether one trial can be a counterexample to a promise.
    pub(crate) fn is_of_promises(&self) -> bool {
        self.0.is_counterexample
    }

    pub(crate) fn timing(&self) -> Option<Timing<'_>> {
        let Source::Timing { kind, is_service, statistic } = &self.0.source else { return None };
        Some(Timing { kind, is_service: *is_service, statistic: *statistic })
    }

    /// The kind of operation and the percentile, if it is a percentile of response times.
    pub fn percentile(&self) -> Option<(&str, f64)> {
        match self.timing()? {
            Timing { kind, is_service: false, statistic: Statistic::Percentile(it) } => {
                Some((kind, it))
            }
            _ => None,
        }
    }

    /// The kind of operation that it is about, such as `read` or `write`.
    pub fn kind(&self) -> Option<&str> {
        match &self.whole().0.source {
            Source::Timing { kind, .. } | Source::Rate(kind) | Source::Failed(kind) => Some(kind),
            _ => None,
        }
    }
}

impl PartialEq for Metric {
    fn eq(&self, other: &Self) -> bool {
        self.name() == other.name()
    }
}

impl PartialEq<Quantity> for Metric {
    fn eq(&self, other: &Quantity) -> bool {
        self.name() == other.name
    }
}

impl fmt::Debug for Metric {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
