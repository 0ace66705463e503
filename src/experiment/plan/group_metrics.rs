//! The metrics of a named group of clients. They are registered when an experiment names the group,
//! so that its `answer`, `expect` and `figures` can use them.

use quorate_report::metric::{Definition, Direction, Scale, Unit, register};

/// A number of each group.
#[derive(Clone, Copy)]
pub enum OfGroup {
    Rate,
    Failed,
    AttemptsPerOperation,
    /// The response time of reads and scans, or of all writes, at a percentile. Failed
    /// operations count as the slowest.
    Latency {
        writes: bool,
        percentile: f64,
    },
}

impl OfGroup {
    pub fn all() -> impl Iterator<Item = OfGroup> {
        let latencies = [false, true].into_iter().flat_map(|writes| {
            [50.0, 99.0, 99.9].map(|percentile| OfGroup::Latency { writes, percentile })
        });
        [OfGroup::Rate, OfGroup::Failed, OfGroup::AttemptsPerOperation].into_iter().chain(latencies)
    }

    /// The end of its name, its words, and its unit.
    fn describe(self) -> (String, String, Unit) {
        match self {
            OfGroup::Rate => ("rate".into(), "throughput".into(), Unit::OperationsPerSecond),
            OfGroup::Failed => ("failed".into(), "failed operations".into(), Unit::Share),
            OfGroup::AttemptsPerOperation => {
                ("attempts_per_operation".into(), "attempts per operation".into(), Unit::None)
            }
            OfGroup::Latency { writes, percentile } => {
                let kind = if writes { "write" } else { "read" };
                let digits = percentile.to_string().replace('.', "");
                let words = format!("{kind} p{percentile}");
                (format!("{kind}_p{digits}_ms"), words, Unit::Milliseconds)
            }
        }
    }

    /// Such as `group_web_read_p99_ms`.
    pub fn name(self, group: &str) -> String {
        format!("group_{group}_{}", self.describe().0)
    }
}

/// `group` must be a valid name.
pub(super) fn register_all(group: &str) {
    for metric in OfGroup::all() {
        let (direction, scale) = match metric {
            OfGroup::Rate => (Direction::Higher, Scale::Ratio),
            OfGroup::Failed => (Direction::Lower, Scale::Additive),
            _ => (Direction::Lower, Scale::Ratio),
        };
        let (_, words, unit) = metric.describe();
        let row = Definition::new(&metric.name(group), unit, direction, scale);
        let row = row.with_failures_as_slowest(matches!(metric, OfGroup::Latency { .. }));
        // It is taken if another cell has the same group.
        let _ = register(row.called(&format!("{group} {words}")));
    }
}
