//! What a row stands for, and the metrics that such a row has.

use super::{Table, nodes, seconds};
use crate::answer::Figure;
use crate::derived::{Derived, LONGEST_OUTAGE, Statistic, is_kind_name};
use crate::group::distinct;
use crate::trial::{Latencies, Trial, latencies};
use crate::verdict::ALL;
use crate::{ReportError, catalogue, verdict};
use quorate_checks::latencies::add;

/// The percentiles that a tail plot marks.
pub(crate) const TAIL_TICKS: [f64; 5] = [50.0, 90.0, 99.0, 99.9, 99.99];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Grain {
    Trial,
    Node,
    /// The nodes of each trial, the busiest first.
    NodeRank,
    /// Intervals of so many seconds.
    Seconds(u32),
    /// Percentiles in even steps.
    Cdf,
    /// Percentiles from the median, in steps of equal rarity.
    Tail,
    /// Reads by the time since the last write.
    Visibility,
}

/// How a column is called.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Quantity {
    pub name: String,
    pub title: String,
    /// The title with the unit.
    pub heading: String,
    pub unit: String,
}

impl Quantity {
    pub fn new(name: &str, title: &str, unit: &str) -> Self {
        let heading = if unit.is_empty() { title.into() } else { format!("{title} ({unit})") };
        Self { name: name.into(), title: title.into(), heading, unit: unit.into() }
    }

    /// Tables hold shares from 0 to 1, and figures show them in per cent.
    pub fn scale(&self) -> f64 {
        if self.unit == "%" { 100.0 } else { 1.0 }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Metric {
    pub quantity: Quantity,
    /// Its entry in the catalogue, if it is a metric of whole trials.
    pub figure: Option<Figure>,
}

impl Metric {
    pub fn of(figure: Figure) -> Self {
        let quantity = Quantity::new(&figure.name(), &figure.title(), figure.unit());
        Self { quantity: Quantity { heading: figure.heading(), ..quantity }, figure: Some(figure) }
    }

    /// Whether it is a percentile that none of so many operations lies beyond.
    pub fn exceeds(&self, operations: u64) -> bool {
        let percentile = match &self.figure {
            Some(figure) => figure.timing().and_then(|it| match it.statistic {
                Statistic::Percentile(percentile) => Some(percentile),
                Statistic::Mean => None,
            }),
            None => seconds::percentile(&self.quantity.name),
        };
        operations > 0
            && percentile.is_some_and(|it| last_percentile(operations) < it && it < 100.0)
    }

    /// What a model predicts for a whole trial.
    pub fn predicted<'a>(&self, trial: &'a Trial) -> Option<&'a crate::measure::Expected> {
        trial.measures.iter().find(|it| it.name == self.quantity.name)?.expected.as_ref()
    }
}

/// A row within a trial.
#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    /// Identifies it across repeats: a node's name, or a position.
    pub key: String,
    /// The value of [`Grain::key`].
    pub at: f64,
    /// For each metric that was asked for.
    pub values: Vec<Option<f64>>,
    /// The operations behind each value of a node or an interval.
    pub samples: Vec<u64>,
    pub predicted: Option<f64>,
    /// An interval that the end of the trial cut short.
    pub is_partial: bool,
}

impl Grain {
    /// The column that tells the rows of a trial apart.
    pub fn key(self) -> Quantity {
        match self {
            Self::Trial => Quantity::default(),
            Self::Node => Quantity::new("node", "node", ""),
            Self::NodeRank => Quantity::new("node_rank", "nodes, busiest first", ""),
            Self::Seconds(_) => Quantity::new("second", "time", "s"),
            Self::Cdf => Quantity::new("fraction", "fraction of requests", ""),
            Self::Tail => Quantity::new("percentile", "percentile", ""),
            Self::Visibility => Quantity::new("after_ms", "time since the write", "ms"),
        }
    }

    pub fn metric(self, name: &str) -> Option<Metric> {
        let quantity = match self {
            Self::Trial => {
                let unranked = || Some(Derived::parse(name)?.figure(name));
                return Figure::parse(name).ok().or_else(unranked).map(Metric::of);
            }
            Self::Node | Self::NodeRank => nodes::quantity(name)?,
            Self::Seconds(_) => seconds::quantity(name)?,
            Self::Cdf | Self::Tail if is_kind_name(name) => {
                Quantity::new(name, &of_kind(name, "latency"), "ms")
            }
            Self::Visibility if name == "fresh" => {
                Quantity::new(name, "reads that see the write", "%")
            }
            _ => return None,
        };
        Some(Metric { quantity, figure: None })
    }

    /// The metrics that are listed for these trials. [`Grain::metric`] takes any percentile.
    pub fn metrics(self, trials: &[Trial]) -> Vec<Metric> {
        let operations = trials.iter().flat_map(|it| &it.operations);
        let mut kinds = distinct([ALL].into_iter().chain(operations.map(|it| it.kind.as_str())));
        kinds.extend(kinds[1..].iter().any(|it| verdict::is_kind(it, "write")).then_some("write"));
        let names: Vec<String> = match self {
            Self::Trial => {
                let has_faults =
                    trials.iter().flat_map(|it| &it.faults).any(|it| it.impact.is_some());
                let outage = self.metric(LONGEST_OUTAGE).filter(|_| has_faults);
                return catalogue::metrics(trials)
                    .into_iter()
                    .map(Metric::of)
                    .chain(outage)
                    .collect();
            }
            Self::Node | Self::NodeRank => nodes::names().map(String::from).collect(),
            Self::Seconds(_) => kinds.into_iter().flat_map(seconds::names).collect(),
            Self::Cdf | Self::Tail => kinds.into_iter().map(String::from).collect(),
            Self::Visibility => vec!["fresh".into()],
        };
        names.iter().filter_map(|name| self.metric(name)).collect()
    }

    /// The rows of one trial of the table.
    pub fn rows(
        self,
        table: &Table<'_>,
        row: usize,
        metrics: &[Metric],
    ) -> Result<Vec<Row>, ReportError> {
        let (trial, dir) = (table.records[row].trial, table.sources[table.records[row].source].dir);
        let names = Vec::from_iter(metrics.iter().map(|it| it.quantity.name.as_str()));
        Ok(match self {
            Self::Trial => {
                let values = metrics.iter().map(|it| it.figure.as_ref()?.value(trial)).collect();
                vec![Row { values, ..Row::default() }]
            }
            Self::Node | Self::NodeRank => nodes::rows(trial, &names, self == Self::NodeRank),
            Self::Seconds(width) => seconds::rows(dir, trial, width, &names)?,
            Self::Cdf | Self::Tail => self.percentiles(trial, &names),
            Self::Visibility => {
                Vec::from_iter(trial.visibility.iter().enumerate().map(|(place, it)| Row {
                    key: place.to_string(),
                    at: it.after_ms,
                    values: vec![Some(it.fresh); names.len()],
                    predicted: Some(it.expected).filter(|it| it.is_finite()),
                    ..Row::default()
                }))
            }
        })
    }

    fn percentiles(self, trial: &Trial, kinds: &[&str]) -> Vec<Row> {
        let histograms = Vec::from_iter(kinds.iter().map(|kind| {
            let own = trial.operations.iter().filter(|it| includes(kind, &it.kind));
            sum(own.map(|it| &it.response))
        }));
        let percentiles = match self {
            Self::Cdf => Vec::from_iter((0..100).map(f64::from).chain([99.5, 99.9, 100.0])),
            _ => {
                let rare = |step| (1e6 - 10_f64.powf(6.0 - f64::from(step) / 20.0)).round() / 1e4;
                Vec::from_iter([50.0].into_iter().chain((7..=80).map(rare)))
            }
        };
        let rows = percentiles.into_iter().map(|percentile| {
            let value =
                |of: &Latencies| Some(verdict::at(of, percentile) / 1e3).filter(|it| *it > 0.0);
            let at = if self == Self::Cdf { percentile / 100.0 } else { percentile };
            let values = histograms.iter().map(value).collect();
            Row { key: percentile.to_string(), at, values, ..Row::default() }
        });
        rows.collect()
    }
}

/// The acknowledged operations of a kind.
pub(crate) fn operations(trial: &Trial, kind: &str) -> u64 {
    trial.operations.iter().filter(|it| includes(kind, &it.kind)).map(|it| it.response.len()).sum()
}

/// The highest percentile that one of so many operations lies beyond.
pub(crate) fn last_percentile(operations: u64) -> f64 {
    100.0 * (1.0 - 1.0 / operations.max(2) as f64) + 1e-9
}

/// Whether `wanted` names operations of `kind`.
pub(super) fn includes(wanted: &str, kind: &str) -> bool {
    kind != ALL && verdict::is_kind(kind, wanted)
}

/// `read latency`, or just `latency` for all kinds.
pub(super) fn of_kind(kind: &str, what: &str) -> String {
    if kind == ALL { what.into() } else { format!("{} {what}", kind.replace('_', "-")) }
}

pub(super) fn sum<'a>(parts: impl Iterator<Item = &'a Latencies>) -> Latencies {
    let mut all = latencies();
    all.auto(true);
    parts.for_each(|part| add(&mut all, part).expect("the sum grows as needed"));
    all
}
