//! What a row stands for, and the metrics that such a row has.

use super::{Column, Header, Table, nodes, seconds};
use crate::collect::distinct;
use crate::error::ReportError;
use crate::metric::{self, LONGEST_OUTAGE, Metric, Unit};
use crate::record::{
    ALL, Latencies, Trial, Value, at_percentile, is_kind, is_kind_name, latencies,
};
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

/// A row within a trial.
#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    /// Identifies it across repeats: a node's name, or a position.
    pub key: String,
    /// The value of [`Grain::key`].
    pub at: f64,
    /// For each metric that was asked for.
    pub values: Vec<Value>,
    /// The operations behind each value of a node or an interval.
    pub samples: Vec<u64>,
    pub predicted: Option<f64>,
    /// An interval that the end of the trial cut short.
    pub is_partial: bool,
}

impl Grain {
    /// The column that tells the rows of a trial apart.
    pub fn key(self) -> Header {
        match self {
            Self::Trial => Header::default(),
            Self::Node => Header::new("node", "node", Unit::None),
            Self::NodeRank => Header::new("node_rank", "nodes, busiest first", Unit::None),
            Self::Seconds(_) => Header::new("second", "time", Unit::Seconds),
            Self::Cdf => Header::new("fraction", "fraction of requests", Unit::None),
            Self::Tail => Header::new("percentile", "percentile", Unit::None),
            Self::Visibility => Header::new("after_ms", "time since the write", Unit::Milliseconds),
        }
    }

    pub fn metric(self, name: &str) -> Option<Column> {
        let header = match self {
            Self::Trial => return Metric::find(name).map(Column::of),
            Self::Node | Self::NodeRank => nodes::header(name)?,
            Self::Seconds(_) => seconds::header(name)?,
            Self::Cdf | Self::Tail if is_kind_name(name) => {
                Header::new(name, &of_kind(name, "latency"), Unit::Milliseconds)
            }
            Self::Visibility if name == "fresh" => {
                Header::new(name, "reads that see the write", Unit::Share)
            }
            _ => return None,
        };
        Some(Column { header, metric: None })
    }

    /// The metrics that are listed for these trials. [`Grain::metric`] takes any percentile.
    pub fn metrics(self, trials: &[Trial]) -> Vec<Column> {
        let operations = trials.iter().flat_map(|it| &it.operations);
        let mut kinds = distinct([ALL].into_iter().chain(operations.map(|it| it.kind.as_str())));
        kinds.extend(kinds[1..].iter().any(|it| is_kind(it, "write")).then_some("write"));
        let names: Vec<String> = match self {
            Self::Trial => {
                let has_faults =
                    trials.iter().flat_map(|it| &it.faults).any(|it| it.impact.is_some());
                let outage = self.metric(LONGEST_OUTAGE).filter(|_| has_faults);
                let capacity = Some(Metric::capacity());
                let capacity = capacity.filter(|of| trials.iter().any(|it| of.is_recorded(it)));
                let listed = metric::listed(trials).into_iter().chain(capacity);
                return listed.map(Column::of).chain(outage).collect();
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
        metrics: &[Column],
    ) -> Result<Vec<Row>, ReportError> {
        let trial = table.records[row].trial;
        let names = Vec::from_iter(metrics.iter().map(|it| it.header.name.as_str()));
        Ok(match self {
            Self::Trial => {
                let values = metrics
                    .iter()
                    .map(|it| it.metric.as_ref().map_or(Value::NotMeasured, |it| it.read(trial)))
                    .collect();
                vec![Row { values, ..Row::default() }]
            }
            Self::Node | Self::NodeRank => nodes::rows(trial, &names, self == Self::NodeRank),
            Self::Seconds(width) => {
                seconds::rows(&table.sources[table.records[row].source], trial, width, &names)?
            }
            Self::Cdf | Self::Tail => self.percentiles(names.iter().map(|kind| {
                let own = trial.operations.iter().filter(|it| includes(kind, &it.kind));
                sum(own.map(|it| &it.response))
            })),
            Self::Visibility => {
                Vec::from_iter(trial.visibility.iter().enumerate().map(|(place, it)| Row {
                    key: place.to_string(),
                    at: it.after_ms,
                    values: vec![Value::Number(it.fresh); names.len()],
                    predicted: Some(it.expected).filter(|it| it.is_finite()),
                    ..Row::default()
                }))
            }
        })
    }

    /// The rows of a distribution, with a value for each histogram.
    pub fn percentiles(self, histograms: impl Iterator<Item = Latencies>) -> Vec<Row> {
        let histograms = Vec::from_iter(histograms);
        let percentiles = match self {
            Self::Cdf => Vec::from_iter((0..100).map(f64::from).chain([99.5, 99.9, 100.0])),
            _ => {
                let rare = |step| (1e6 - 10_f64.powf(6.0 - f64::from(step) / 20.0)).round() / 1e4;
                Vec::from_iter([50.0].into_iter().chain((7..=80).map(rare)))
            }
        };
        let rows = percentiles.into_iter().map(|percentile| {
            let value =
                |of: &Latencies| Some(at_percentile(of, percentile) / 1e3).filter(|it| *it > 0.0);
            let at = if self == Self::Cdf { percentile / 100.0 } else { percentile };
            let values = histograms.iter().map(|it| value(it).into()).collect();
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
    kind != ALL && is_kind(kind, wanted)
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
