//! The metrics that strategies record themselves, and the count of their breaches.

use super::{ConstCounter, ConstGauge, Family, Registry};
use quorate_strategies::guard::{Breach, Scope};

pub(super) fn register(registry: &mut Registry) {
    let scope = Scope::of_process();
    let row = |Breach { family, strategy, method, kind, count, .. }| {
        let labels = [("family", family), ("strategy", strategy), ("method", method.into())];
        let labels = labels.into_iter().chain([("kind", kind.name().to_string())]);
        (labels.collect(), ConstCounter::new(count))
    };
    let about = "Calls in which a strategy of another crate broke its contract, panicked or hung";
    let rows = scope.breaches().into_iter().map(row).collect();
    registry.register("broken_strategy_calls", about, Family(rows));
    let registry = registry.sub_registry_with_prefix("strategy");
    let mut tallies = scope.tallies();
    // Only the metrics that a strategy lists were checked when it was registered.
    tallies.retain(|it| quorate_strategies::registry::is_snake_case(it.0.name));
    for (metric, tally) in tallies {
        let name = metric.name;
        let about = metric.about.trim_end_matches('.').replace('\\', "\\\\").replace('\n', " ");
        if !metric.is_gauge {
            registry.register(name, about, ConstCounter::new(tally.sum));
            continue;
        }
        registry.register(name, about, ConstGauge::new(tally.latest));
        let about =
            format!("Sum of the values of `{name}`; divide it by the samples for their mean");
        // Prometheus keeps `_sum` for histograms and summaries.
        registry.register(format!("{name}_summed"), about, ConstGauge::new(tally.sum));
        let about = format!("How often `{name}` was set");
        registry.register(format!("{name}_samples"), about, ConstCounter::new(tally.samples));
    }
}
