//! A column of the tidy table: its name and unit, and the metric behind it.

use super::grain::last_percentile;
use super::seconds;
use crate::metric::{Metric, Statistic, Unit};
use crate::record::{Expected, Trial};

/// How a column is called.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Header {
    pub name: String,
    pub title: String,
    /// The title with the unit.
    pub heading: String,
    pub unit: Unit,
}

impl Header {
    pub fn new(name: &str, title: &str, unit: Unit) -> Self {
        let heading = match unit {
            Unit::None => title.into(),
            _ => format!("{title} ({})", unit.shown()),
        };
        Self { name: name.into(), title: title.into(), heading, unit }
    }

    /// Tables hold shares from 0 to 1, and figures show them in per cent.
    pub fn scale(&self) -> f64 {
        self.unit.magnification()
    }
}

/// A column of values.
#[derive(Clone, Debug)]
pub(crate) struct Column {
    pub header: Header,
    /// None for a column of nodes, intervals or percentiles.
    pub metric: Option<Metric>,
}

impl Column {
    pub fn of(metric: Metric) -> Self {
        let header = Header::new(metric.name(), &metric.title(), metric.unit().clone());
        Self { header: Header { heading: metric.heading(), ..header }, metric: Some(metric) }
    }

    /// Whether it is a percentile that none of so many operations lies beyond.
    pub fn exceeds(&self, operations: u64) -> bool {
        let percentile = match &self.metric {
            Some(metric) => metric.timing().and_then(|it| match it.statistic {
                Statistic::Percentile(percentile) => Some(percentile),
                Statistic::Mean => None,
            }),
            None => seconds::percentile(&self.header.name),
        };
        operations > 0
            && percentile.is_some_and(|it| last_percentile(operations) < it && it < 100.0)
    }

    /// What a model predicts for a whole trial.
    pub fn predicted<'a>(&self, trial: &'a Trial) -> Option<&'a Expected> {
        trial.measure(&self.header.name)?.expected.as_ref()
    }
}
