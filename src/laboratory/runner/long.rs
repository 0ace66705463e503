//! Says why a plan takes more than an hour, since that is often a slip.

use crate::backend::estimate::{expected, trials_per_search};
use crate::common::progress::length;
use quorate_experiment::plan::{Plan, Planned};
use quorate_report::number::grouped;
use std::time::Duration;

const LONG: Duration = Duration::from_secs(3_600);

/// Names the setting that is furthest above what a usual experiment has.
pub fn note(plan: &Plan) -> Option<String> {
    let expected = Some(expected(plan)).filter(|it| *it > LONG)?;
    let trials = plan.with_added();
    let most = |of: &dyn Fn(&Planned) -> f64| trials.iter().map(of).fold(0.0, f64::max);
    let phases = |it: &Planned| it.limited(plan.spec.phases_on(it.backend));
    let cells = trials.iter().filter(|it| it.cell.repeat == 1).count() as f64;
    let operations = most(&|it| it.operations().unwrap_or(0) as f64);
    // A count of operations ends a trial long before its time limit.
    let timed_s = most(&|it| if it.operations().is_some() { 0.0 } else { phases(it).measure_s });
    let per_s = trials.iter().filter_map(|it| it.load.rate).reduce(f64::min).unwrap_or(5e4);
    let steps = f64::from(trials_per_search(plan) - 1);
    let causes = [
        ("`phases.measure_s`", timed_s, " s", 10.0),
        ("`phases.warm_up_s`", most(&|it| phases(it).warm_up_s), " s", 10.0),
        ("`phases.settle_s`", most(&|it| phases(it).settle_s), " s", 10.0),
        ("the count of operations", operations, "", 10.0 * per_s),
        ("`records`", most(&|it| it.records as f64), "", 2e5),
        ("`cluster.nodes`", most(&|it| it.cluster.nodes.into()), "", 20.0),
        ("`load.rate`", most(&|it| it.load.rate.unwrap_or(0.0)), "/s", 5e4),
        ("`repeats`", most(&|it| it.cell.repeat.into()), "", 3.0),
        ("`matrix`", cells, " cells", 6.0),
        ("the search for `highest: rate`", steps, " more trials for each cell", 5.0),
    ];
    let (setting, value, unit, _) =
        causes.into_iter().max_by(|a, b| (a.1 / a.3).total_cmp(&(b.1 / b.3)))?;
    Some(format!(
        "note: this takes {}, mostly because of {setting} ({}{unit})",
        length(expected),
        grouped(value)
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn a_plan_of_over_an_hour_names_its_cause() {
        let of = |more: &str| {
            let text = format!("{{name: x, question: y, load: {{rate: 9}}, {more}}}");
            note(&quorate_experiment::plan::of_file(&Source { file: "x.yaml".to_string(), text }))
        };
        assert_eq!(of("phases: {measure_s: 3000}"), None);
        for (more, cause) in [
            (
                "phases: {measure_s: 7200}",
                "2 h 0 min, mostly because of `phases.measure_s` (7,200 s)",
            ),
            ("phases: {warm_up_s: 900}, repeats: 5", "`phases.warm_up_s` (900 s)"),
            ("repeats: 500", "`repeats` (500)"),
            ("records: 50000000, repeats: 3", "`records` (50,000,000)"),
        ] {
            assert!(of(more).is_some_and(|it| it.contains(cause)), "{more}: {:?}", of(more));
        }
    }
}
