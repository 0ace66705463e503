//! The released functions that take or return a frozen specification, plan or trial.

use super::fault_functions::labelled;
use super::frozen::{
    Experiment, ExperimentPlan, Plan, Planned, Spec, close_plan, close_spec, open_faults, open_spec,
};
use crate::analysis::judge::Judgement;
use crate::analysis::measures::Observed;
use crate::analysis::prediction::Delays;
use crate::backend::simulation::Bench;
use crate::backend::{capacity, estimate, machine, simulation};
use crate::common::error::{Error, SpecError};
use crate::common::interrupt::Interrupt;
use crate::generator::{LoadResult, Parameters};
use crate::plan::{matrix, names, only, other_build, roles};
use crate::runner::Options;
use crate::settings::parse::Source;
use crate::settings::spec::Phases;
use crate::settings::{axes, extras};
use crate::{analysis, generator, runner, stores};
use quorate_report::Summary;
use quorate_report::measure::Measure;
use quorate_report::trial::{FaultWindow, Promise, Trial};
use quorate_strategies::NodeId;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

/// An axis with a setting of a strategy or an engine chooses that one. It is refused if the file,
/// one of the `settings` or an earlier axis has named another.
pub fn choose_strategies(
    source: &Source,
    spec: Spec,
    settings: &[String],
) -> Result<Spec, SpecError> {
    close_spec(
        source,
        axes::with_chosen_strategies(source, open_spec(&spec).into(), settings)?.base,
    )
}

/// Gives every build its name, and its path from the root, for a run is repeated from elsewhere.
pub fn hold(source: &Source, spec: &mut Spec) -> Result<(), SpecError> {
    let mut open = open_spec(spec);
    other_build::hold(source, &mut open)?;
    close_spec(source, open).map(|it| *spec = it)
}

/// Multiplies, checks each cell, repeats and orders. `only` are filters, each `name=value`.
///
/// The plan's own specification runs exactly this again, wherever it is written to: it holds the
/// workloads that were files, and `only`.
pub fn plan(source: &Source, spec: Spec, only: &[String]) -> Result<Plan, SpecError> {
    plan_with_warnings(source, spec, only).map(|(plan, _)| plan)
}

/// Like [`plan`], and also returns the flaws that may distort the results. In a file with `answer`
/// or `expect`, such a flaw is an error.
pub fn plan_with_warnings(
    source: &Source,
    spec: Spec,
    only: &[String],
) -> Result<(Plan, Vec<SpecError>), SpecError> {
    let (plan, warnings) = plan_experiment(source, spec.into(), only)?;
    for trial in &plan.trials {
        let cell = Experiment::new(plan.spec.clone(), plan.extras.of(trial).clone());
        cell.into_base("plan_experiment").map_err(|it| source.error("matrix", it.to_string()))?;
    }
    Ok((plan.base, warnings))
}

/// Like [`plan_with_warnings`], with the settings that [`Spec`] and [`Plan`] cannot hold.
pub fn plan_experiment(
    source: &Source,
    experiment: Experiment,
    only: &[String],
) -> Result<(ExperimentPlan, Vec<SpecError>), SpecError> {
    let open = extras::Experiment::new(open_spec(&experiment), experiment.extras);
    let (plan, warnings) = matrix::plan_experiment(source, open, only)?;
    Ok((close_plan(source, plan)?, warnings))
}

/// Runs every trial of a plan and draws what was measured.
///
/// Must be called from a thread that lives as long as the process, such as main: the nodes die with
/// it.
///
/// # Errors
/// If nothing could be measured, and also if an error ends the run after some trials:
/// those are then kept and drawn, and the record says that the run was interrupted.
pub fn run(plan: &Plan, options: &Options, interrupt: &Interrupt) -> Result<Summary, Error> {
    runner::run(&plan.open(), options, interrupt)
}

/// Like [`run`], with the settings that [`Plan`] cannot hold.
///
/// # Errors
/// As [`run`].
pub fn run_experiment(
    plan: &ExperimentPlan,
    options: &Options,
    interrupt: &Interrupt,
) -> Result<Summary, Error> {
    runner::run(&plan.open_with(&plan.extras), options, interrupt)
}

/// Runs trials in parallel and hands each one over in their order, with its place among them.
/// False: the user ended the run.
///
/// # Errors
/// That of the first trial that fails, or of `keep`. Trials before it were handed over.
pub fn simulate(
    bench: &Bench,
    trials: &[(String, &Planned)],
    mut keep: impl FnMut(usize, Trial) -> Result<(), Error>,
) -> Result<bool, Error> {
    let open = Vec::from_iter(trials.iter().map(|it| it.1.open()));
    let trials = Vec::from_iter(trials.iter().map(|it| it.0.clone()).zip(&open));
    let keep = |place, ending| keep(place, simulation::unbroken(ending)?.trial);
    let done = Vec::from_iter(trials.iter().map(|_| simulation::Done::default()));
    simulation::run(bench, &trials, &done, &|_| false, keep)
}

/// How long simulated trials should take on this machine.
pub fn expected_simulated_s<'a>(phases: &Phases, trials: impl Iterator<Item = &'a Planned>) -> f64 {
    simulation::expected_s(phases, Vec::from_iter(trials.map(Planned::open)).iter())
}

/// Judges what `planned.measure` names, and moves the history out of `measured`. `delays`: those of
/// the messages of this trial, for the prediction.
pub fn judge(
    planned: &Planned,
    measured: &mut LoadResult,
    delays: &Delays,
    faults: &[FaultWindow],
) -> Judgement {
    let open = planned.open();
    let cast = roles::cast(&open_faults(&planned.faults), &open);
    let windows = Vec::from_iter(faults.iter().map(|it| labelled(it, &cast)));
    analysis::judge::judge(&open, measured, delays, &windows)
}

/// Refuses a data set that cannot fit this machine. `folder` is where the nodes keep their data.
pub fn check_capacity(plan: &Plan, folder: &Path) -> Result<(), SpecError> {
    capacity::check(&plan.open(), folder)
}

/// How long a plan is expected to take, without trials that have to be repeated.
pub fn expected(plan: &Plan) -> Duration {
    estimate::expected(&plan.open())
}

/// The trials that would run beside those that are `there` already.
pub fn listing(plan: &Plan, there: &[Trial]) -> String {
    runner::listing::listing(&plan.open(), there)
}

/// What the stores of a plan promise. Nothing where our own cluster is alone.
pub fn promises(plan: &Plan) -> Vec<Promise> {
    stores::promises::promises(&plan.open())
}

/// A trial's coordinates by name.
pub fn labels(planned: &Planned) -> BTreeMap<String, String> {
    only::labels(&planned.open())
}

/// `ycsb_a R=1 W=3 strategies.conflict=lww, open loop at 3000/s`.
pub fn title(planned: &Planned) -> String {
    names::title(&planned.open())
}

/// `trial 3/30 ycsb_a R=1 W=3, open loop at 3000/s`.
pub fn numbered_title(number: usize, of: usize, planned: &Planned) -> String {
    names::numbered_title(number, of, &planned.open())
}

/// What tables call the store of a trial.
pub fn store_name(planned: &Planned) -> String {
    names::store_name(&planned.open())
}

/// What an acknowledged write means in the store of a trial.
pub fn durability_of(planned: &Planned) -> String {
    stores::promises::durability_of(&planned.open())
}

/// The mean detection time in seconds, and where it comes from. None where no form is known.
pub fn detection_s(planned: &Planned) -> Option<(f64, &'static str)> {
    analysis::closed_form::detection_s(&planned.open())
}

/// The measures that were asked for, as far as there was something to measure.
pub fn measures(planned: &Planned, seen: &Observed<'_>) -> Vec<Measure> {
    analysis::measures::measures(&planned.open(), seen)
}

/// The share of requests that go to the most popular keys. None where that is not known.
pub fn realised_skew(planned: &Planned, measure_s: f64) -> Option<[f64; 4]> {
    analysis::conclusion::realised_skew(&planned.open(), measure_s)
}

/// The load of a trial, for these nodes.
pub fn parameters(planned: &Planned, phases: Phases, nodes: Vec<NodeId>) -> Parameters {
    generator::parameters::parameters(&planned.open(), phases, nodes)
}

/// The lag that is small beside the limits of an experiment, in milliseconds.
pub fn bearable_lag_ms(spec: &Spec) -> f64 {
    machine::watch::bearable_lag_ms(&open_spec(spec))
}
