//! The rows that only the interval logs give: a distribution within a window, and nodes over time.

use super::filter::Filter;
use super::marks::Marker;
use crate::error::ReportError;
use crate::metric::Unit;
use crate::record::{Latencies, Span, Trial, Window, growing_histogram};
use crate::tidy::{Grain, Level, Row, seconds};
use quorate_checks::latencies::add;

impl Marker<'_> {
    /// The rows of one trial, each with its node if nodes are series.
    pub(super) fn rows_of(&self, row: usize) -> Result<Vec<(String, Row)>, ReportError> {
        let (query, record) = (&self.query, &self.table.records[row]);
        let names = Vec::from_iter(query.y.iter().map(|it| it.header.name.as_str()));
        let rows = match query.grain {
            Grain::Seconds(width) if query.by_node => {
                let dir = self.table.sources[record.source].dir;
                return seconds::rows_by_node(dir, record.trial, width, &names);
            }
            grain if query.window.is_empty() => grain.rows(self.table, row, &query.y)?,
            grain => grain.percentiles(names.iter().map(|it| self.latencies(record.trial, it))),
        };
        Ok(rows.into_iter().map(|it| (String::new(), it)).collect())
    }

    /// The seconds of a trial of this length that pass the filters.
    fn seconds(&self, measured_s: f64) -> impl Iterator<Item = u64> {
        (0..measured_s.ceil() as u64).filter(|second| {
            let (text, number) = (second.to_string(), Some(*second as f64));
            let level = Level { text, label: String::new(), number, rank: 0 };
            Filter::all_pass(&self.query.window, Some(&level), &Unit::Seconds)
        })
    }

    /// What the filters on `second` leave. None without any, or if they leave gaps.
    pub(super) fn span(&self) -> Option<Span> {
        self.query.window.first()?;
        let lengths = self.query.rows.iter().map(|it| self.table.records[*it].trial.measured_s);
        let seconds = Vec::from_iter(self.seconds(lengths.fold(0.0, f64::max)));
        let (from, to) = (*seconds.first()?, seconds.last()? + 1);
        (to - from == seconds.len() as u64).then_some(Span::Within { from, to })
    }

    fn windows<'a>(&'a self, trial: &'a Trial, kind: &'a str) -> impl Iterator<Item = Window<'a>> {
        self.seconds(trial.measured_s).map(move |it| Window { trial, kind, seconds: it..it + 1 })
    }

    /// The response times of a kind within the window.
    pub(super) fn latencies(&self, trial: &Trial, kind: &str) -> Latencies {
        let mut all = growing_histogram();
        for part in self.windows(trial, kind).filter_map(|it| it.due()) {
            add(&mut all, &part.acknowledged).expect("the sum grows as needed");
        }
        all
    }

    /// The share of the operations of a kind that failed within the window.
    pub(super) fn failed_within(&self, trial: &Trial, kind: &str) -> f64 {
        let each = self.windows(trial, kind).filter_map(|it| it.due());
        let (lost, all) = each.fold((0, 0), |sum, it| (sum.0 + it.lost, sum.1 + it.count()));
        lost as f64 / all.max(1) as f64
    }

    /// The nodes that are series, in the order of their numbers. One empty name if there are none.
    pub(super) fn nodes(&self) -> Vec<&str> {
        if !self.query.by_node {
            return vec![""];
        }
        let all = self.table.records.iter().flat_map(|it| it.trial.by_node.keys());
        let all = std::collections::BTreeSet::from_iter(all.map(|it| (it.len(), it.as_str())));
        all.into_iter().map(|it| it.1).collect()
    }
}
