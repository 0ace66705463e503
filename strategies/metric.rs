//! Numbers that a strategy reports about itself.

use crate::guard::scope;

/// A counter or a gauge of a strategy.
///
/// Declare it as a constant, return it from the strategy's `metrics` method, and call
/// [`Self::record`] anywhere in the strategy. A node then shows it at `/metrics` as
/// `quorate_strategy_NAME`, and an experiment records it as `strategy_NAME`.
///
/// ```
/// use quorate_strategies::Metric;
///
/// const PAUSE: Metric = Metric::gauge("my_pause_ms", "The pause before a retry").in_unit("ms");
///
/// PAUSE.record(12.5);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Metric {
    /// Lower-case letters, digits and `_`. Strategies that measure the same thing may share it.
    pub name: &'static str,
    pub about: &'static str,
    /// Such as `ms`, `share` or `jobs`. Empty if it has none.
    pub unit: &'static str,
    pub is_gauge: bool,
    pub is_higher_better: bool,
}

/// Prometheus gives these endings a meaning.
const RESERVED_ENDINGS: [&str; 6] = ["_total", "_sum", "_summed", "_count", "_bucket", "_samples"];

impl Metric {
    /// A sum that only grows. An experiment reports its growth in the measured phase, on all nodes
    /// together.
    pub const fn counter(name: &'static str, about: &'static str) -> Metric {
        Metric { name, about, unit: "", is_gauge: false, is_higher_better: false }
    }

    /// A value that rises and falls. An experiment reports the mean of the values that were
    /// recorded in the measured phase or, if there were none, before it.
    pub const fn gauge(name: &'static str, about: &'static str) -> Metric {
        Metric { is_gauge: true, ..Metric::counter(name, about) }
    }

    #[must_use]
    pub const fn in_unit(self, unit: &'static str) -> Metric {
        Metric { unit, ..self }
    }

    /// Without this, `quorate compare` takes lower values to be better.
    #[must_use]
    pub const fn higher_is_better(self) -> Metric {
        Metric { is_higher_better: true, ..self }
    }

    /// Adds to a counter, or sets a gauge. A value that is not finite is ignored, and so is a
    /// negative one for a counter.
    pub fn record(&self, value: f64) {
        if value.is_finite() && (self.is_gauge || value >= 0.0) {
            scope::with_current(|it| it.record(self, value));
        }
    }

    /// Why it cannot be registered beside these metrics.
    pub(crate) fn problem(&self, others: &[Metric]) -> Option<String> {
        let name = self.name;
        let meaning = |it: &Metric| (it.unit, it.is_gauge, it.is_higher_better);
        if !crate::registry::is_snake_case(name) {
            Some(format!("invalid metric name `{name}`; allowed: {}", crate::registry::SNAKE_CASE))
        } else if let Some(ending) = RESERVED_ENDINGS.iter().find(|it| name.ends_with(**it)) {
            Some(format!("the metric `{name}` ends in `{ending}`; allowed: another ending"))
        } else if others.iter().any(|it| it.name == name && meaning(it) != meaning(self)) {
            Some(format!("another metric is called `{name}`, and has another kind or unit"))
        } else {
            None
        }
    }
}

/// A metric of each Python strategy. Only real processes record it.
pub const PYTHON_TIME: Metric =
    Metric::counter("python_time_ms", "Time in the calls of Python strategies").in_unit("ms");

/// All that was recorded of a metric.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Tally {
    pub sum: f64,
    pub samples: u64,
    pub latest: f64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::guard::scope::Scope;

    const CALLS: Metric = Metric::counter("calls", "Calls");
    const LEVEL: Metric = Metric::gauge("level", "A level");

    #[test]
    fn values_go_to_the_scope_of_their_thread() {
        let (outer, inner) = (Scope::new(), Scope::new());
        outer.enter(|| {
            [2.0, -1.0, f64::NAN, 3.0].into_iter().for_each(|it| CALLS.record(it));
            inner.enter(|| [4.0, -1.0].into_iter().for_each(|it| LEVEL.record(it)));
            CALLS.record(1.0);
        });
        assert_eq!(outer.tallies(), [(CALLS, Tally { sum: 6.0, samples: 3, latest: 1.0 })]);
        assert_eq!(inner.tallies(), [(LEVEL, Tally { sum: 3.0, samples: 2, latest: -1.0 })]);
    }

    #[test]
    fn a_name_must_be_plain_and_mean_one_thing() {
        assert_eq!(CALLS.problem(&[CALLS, LEVEL]), None);
        for (name, said) in [("My calls", "lower-case"), ("a_sum", "`_sum`"), ("level", "another")]
        {
            let problem = Metric { name, ..CALLS }.problem(&[LEVEL]).unwrap_or_default();
            assert!(problem.contains(said), "{problem}");
        }
    }
}
