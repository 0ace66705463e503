//! The strategies that a trial uses, and the rows of their metrics.

use super::Planned;
use crate::settings::spec::Backend;
use quorate_report::metric::{Definition, Direction, Scale, Unit, register};
use quorate_strategies::Metric;
use quorate_strategies::registry::{AnyChoice, has_outside};

impl Planned {
    /// Those of its clients, and those of its nodes if the experiment starts ours.
    pub fn strategies(&self) -> Vec<AnyChoice> {
        let (target, load) = (self.target.build(), &self.load);
        let mut all = Vec::new();
        if !target.is_other() && !target.is_external() {
            all = self.cluster.config().chosen_strategies();
        }
        // A simulated node has no tables.
        all.retain(|it| {
            self.backend == Backend::Processes || !matches!(it, AnyChoice::Compaction(_))
        });
        let of_groups = load.groups.values().map(|it| it.retry.as_ref().or(load.retry.as_ref()));
        let retries = of_groups.chain(load.groups.is_empty().then_some(load.retry.as_ref()));
        all.extend(retries.flatten().cloned().map(AnyChoice::Retry));
        all
    }

    /// Those that another crate has added to this program. Another build checks its own.
    pub fn outside_strategies(&self) -> Vec<AnyChoice> {
        let all = (has_outside() && self.other_build.is_none()).then(|| self.strategies());
        all.into_iter().flatten().filter(AnyChoice::is_outside).collect()
    }
}

/// The name of a strategy's metric in an experiment.
pub fn metric_name(metric: &Metric) -> String {
    format!("strategy_{}", metric.name)
}

/// Makes the metrics of these strategies known, so that `answer`, `expect` and `figures` can name
/// them.
pub fn register_metrics(strategies: &[AnyChoice]) {
    for metric in strategies.iter().flat_map(AnyChoice::metrics) {
        let direction = if metric.is_higher_better { Direction::Higher } else { Direction::Lower };
        let (name, unit) = (metric_name(metric), Unit::of(metric.unit));
        let ending = format!("_{}", metric.unit.to_lowercase());
        let words = metric.name.strip_suffix(&ending).filter(|_| !matches!(unit, Unit::Count(_)));
        let words = words.unwrap_or(metric.name).replace('_', " ");
        // It is taken if several strategies share it.
        let _ = register(Definition::new(&name, unit, direction, Scale::Additive).called(&words));
    }
}
