//! How long a run takes. The figures are of a release build on two cores at 3 GHz.

use quorate_experiment::plan::reuse::needs_fresh;
use quorate_experiment::plan::{Plan, Planned};
use quorate_experiment::settings::centers::Links;
use quorate_experiment::settings::spec::{Backend, Phases};
use quorate_experiment::stores::cassandra;
use quorate_measurement::simulation;
use quorate_report::record::{Mode, Search};
use quorate_report::verdict::search;
use std::time::Duration;

/// Records that are loaded in a second.
const LOADED_PER_S: f64 = 20_000.0;
/// Operations that a closed loop completes in a second.
const SERVED_PER_S: f64 = 50_000.0;
/// To start a cluster, and to end the one before.
const START_S: f64 = 0.5;
/// For each node of it.
const START_NODE_S: f64 = 0.1;
/// For each node that is a JVM, including its first, slow requests.
const START_JVM_S: f64 = 30.0;
/// Beside its phases, a trial draws its keys, waits for the last answers and is written down.
const TRIAL_S: f64 = 0.3;
/// Another build also writes a report of its trial.
const OTHER_BUILD_S: f64 = 1.0;

/// How long a plan is expected to take, without trials that have to be repeated.
pub fn expected(plan: &Plan) -> Duration {
    of(plan, &plan.with_added()) * trials_per_search(plan)
}

/// 1 without a search. Each halving of the precision takes a step, and both bounds are confirmed.
pub fn trials_per_search(plan: &Plan) -> u32 {
    let finer = (Search::default().precision / plan.spec.search.precision).log2().max(0.0);
    let searched = search::TRIALS as u32 + finer as u32 + 2 * plan.spec.repeats.saturating_sub(1);
    if plan.spec.searches_rate() { searched } else { 1 }
}

/// The same for a part of its trials, from the start of a cluster on.
pub fn of(plan: &Plan, trials: &[Planned]) -> Duration {
    let phases = &plan.spec.phases_on(Backend::Simulation);
    let is_simulated = |planned: &&Planned| planned.backend == Backend::Simulation;
    let mut seconds = simulation::expected_s(phases, trials.iter().filter(is_simulated));
    let mut before: Option<&Planned> = None;
    for planned in trials.iter().filter(|planned| !is_simulated(planned)) {
        if before.is_none_or(|before| needs_fresh(plan, before, planned)) {
            let is_jvm = planned.target.name() == cassandra::NAME && planned.is_started();
            let node_s = if is_jvm { START_JVM_S } else { START_NODE_S };
            seconds += START_S + node_s * f64::from(planned.cluster.nodes);
            let is_loaded = planned.cell.mode != Mode::Idle;
            seconds += if is_loaded { planned.records as f64 / LOADED_PER_S } else { 0.0 };
        }
        let phases = planned.phases(plan.spec.phases_on(planned.backend));
        let per_s = planned.threads().and(planned.load.rate).unwrap_or(SERVED_PER_S);
        let counted_s = planned.operations().map(|count| count as f64 / per_s);
        let measure_s = counted_s.map_or(phases.measure_s, |it| it.min(phases.measure_s));
        seconds += phases.settle_s + phases.warm_up_s + measure_s + TRIAL_S;
        seconds += Links::learning_s(&planned.cluster);
        seconds += if planned.other_build.is_some() { OTHER_BUILD_S } else { 0.0 };
        before = Some(planned);
    }
    Duration::from_secs_f64(seconds)
}

/// How long the trials `ahead` take, after the real trials that `ran` have `taken` so long. Phases
/// last as long as they say. All else is as much slower or faster as it has been.
pub fn corrected(plan: &Plan, (ran, taken): (&[Planned], Duration), ahead: &[Planned]) -> Duration {
    let is_real = |it: &&Planned| it.backend != Backend::Simulation;
    let timed_s = |trials: &[Planned]| -> f64 {
        let of_trial = |it: &Planned| {
            let Phases { settle_s, warm_up_s, measure_s } =
                it.phases(plan.spec.phases_on(it.backend));
            settle_s + warm_up_s + if it.operations().is_some() { 0.0 } else { measure_s }
        };
        trials.iter().map(of_trial).sum()
    };
    let rest_s = |trials: &[Planned]| of(plan, trials).as_secs_f64() - timed_s(trials);
    let slowness = match ran {
        [] => 1.0,
        _ => (taken.as_secs_f64() - timed_s(ran)).max(0.0) / rest_s(ran),
    };
    // The next trial may keep the cluster of the last one.
    let real = Vec::from_iter(ran.last().into_iter().chain(ahead).filter(is_real).cloned());
    let (last, next) = real.split_at(ran.len().min(1));
    let phases = &plan.spec.phases_on(Backend::Simulation);
    let simulated_s = simulation::expected_s(phases, ahead.iter().filter(|it| !is_real(it)));
    let real_s = timed_s(next) + slowness * (rest_s(&real) - rest_s(last)).max(0.0);
    Duration::from_secs_f64(simulated_s + real_s)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn slow_loading_corrects_the_estimate_of_the_trials_that_load_again() {
        for (fresh, expected_s) in [("per_trial", 220.0), ("when_needed", 20.0)] {
            let text = format!(
                "{{name: x, question: y, load: {{rate: 9}}, records: 1000000, repeats: 3, \
                 cluster: {{fresh: {fresh}}}, \
                 phases: {{settle_s: 0, warm_up_s: 0, measure_s: 10}}}}"
            );
            let plan =
                quorate_experiment::plan::of_file(&Source { file: "x.yaml".to_string(), text });
            let (ran, ahead) = plan.trials.split_at(1);
            let left = corrected(&plan, (ran, Duration::from_secs(110)), ahead).as_secs_f64();
            assert!((left - expected_s).abs() < 2.0, "{fresh}: {left}");
            let at_first = corrected(&plan, (&[], Duration::ZERO), &plan.trials);
            assert_eq!(at_first.as_secs(), expected(&plan).as_secs());
        }
    }
}
