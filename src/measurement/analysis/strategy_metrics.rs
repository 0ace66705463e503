//! The values of the metrics that strategies record themselves.

use quorate_experiment::plan::Planned;
use quorate_experiment::plan::strategies::metric_name;
use quorate_experiment::settings::spec::Backend;
use quorate_report::record::Value;
use quorate_strategies::Metric;
use quorate_strategies::metric::{PYTHON_TIME, Tally};
use quorate_strategies::registry::AnyChoice;
use std::collections::BTreeMap;

const PREFIX: &str = "quorate_strategy_";

/// Sums over all nodes since their starts, under the names that they have at `/metrics`.
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct Readings(BTreeMap<String, f64>);

/// The series of a metric's sum, and that of its number of samples.
fn series(metric: &Metric) -> [String; 2] {
    let sum = if metric.is_gauge { "summed" } else { "total" };
    [sum, "samples_total"].map(|ending| format!("{PREFIX}{}_{ending}", metric.name))
}

impl Readings {
    pub fn of(tallies: &[(Metric, Tally)]) -> Readings {
        let each = tallies.iter().map(|(metric, it)| (series(metric), [it.sum, it.samples as f64]));
        Readings(each.flat_map(|(names, values)| names.into_iter().zip(values)).collect())
    }

    /// Removes them from the other counters of the nodes.
    pub fn take_from(counters: &mut BTreeMap<String, f64>) -> Readings {
        Readings(counters.extract_if(.., |name, _| name.starts_with(PREFIX)).collect())
    }

    /// Adds what the retry strategies of a trial have recorded in a load generator.
    pub fn add_clients(&mut self, planned: &Planned, of_host: &Readings) {
        let retries =
            planned.strategies().into_iter().filter(|it| matches!(it, AnyChoice::Retry(_)));
        let names = retries.flat_map(|it| it.metrics()).flat_map(series);
        for name in std::collections::BTreeSet::from_iter(names) {
            *self.0.entry(name.clone()).or_default() += of_host.0.get(&name).unwrap_or(&0.0);
        }
    }

    fn get(&self, metric: &Metric) -> [f64; 2] {
        series(metric).map(|name| self.0.get(&name).copied().unwrap_or(0.0))
    }

    /// The value of a metric in the time since `before`.
    fn value(&self, metric: &Metric, before: &Readings) -> Option<f64> {
        let ([sum, samples], [earlier_sum, earlier_samples]) =
            (self.get(metric), before.get(metric));
        match metric.is_gauge {
            false => Some(sum - earlier_sum).filter(|it| *it >= 0.0),
            true if samples > earlier_samples => {
                Some((sum - earlier_sum) / (samples - earlier_samples))
            }
            true => (earlier_samples > 0.0).then(|| earlier_sum / earlier_samples),
        }
    }
}

/// The metrics of a trial's strategies, from the readings before and after its measured phase.
pub fn values(planned: &Planned, before: &Readings, after: &Readings) -> BTreeMap<String, Value> {
    let strategies = planned.strategies();
    let value = |it: &Metric| Some((metric_name(it), Value::Number(after.value(it, before)?)));
    // The interpreter takes no virtual time.
    let applies = |it: &&Metric| **it != PYTHON_TIME || planned.backend == Backend::Processes;
    strategies.iter().flat_map(AnyChoice::metrics).filter(applies).filter_map(value).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_counter_grows_and_a_gauge_is_the_mean_of_the_phase() {
        let (calls, level) = (Metric::counter("calls", ""), Metric::gauge("level", ""));
        let at = |sum, samples| {
            let tally = Tally { sum, samples, latest: 0.0 };
            Readings::of(&[(calls, tally), (level, tally)])
        };
        let values =
            |before: &Readings, after: Readings| [calls, level].map(|it| after.value(&it, before));
        assert_eq!(values(&at(10.0, 2), at(16.0, 5)), [Some(6.0), Some(2.0)]);
        assert_eq!(values(&at(10.0, 2), at(10.0, 2)), [Some(0.0), Some(5.0)]);
        assert_eq!(values(&at(0.0, 0), Readings::default()), [Some(0.0), None]);
        assert_eq!(values(&at(10.0, 2), at(4.0, 5)), [None, Some(-2.0)]);
    }
}
