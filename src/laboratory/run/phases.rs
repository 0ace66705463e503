//! One trial on any backend: settle, warm up, measure, read every copy, and judge.

use super::judge::judge;
use super::placement;
use super::trial::realised_skew;
use crate::error::Error;
use crate::faults::impact;
use crate::faults::ranges::KeyRanges;
use crate::faults::schedule::fine_steps;
use crate::load::LoadResult;
use crate::load::last_reads::{MOST_SETTLES, SETTLE, Touched};
use crate::matrix::Planned;
use crate::prediction::Delays;
use crate::spec::{Fault, MeasureKind, Phases};
use quorate_checks::Operation;
use quorate_report::measure::Measure;
use quorate_report::trial::{FaultWindow, MachineUse, ProcessUse, Trial};
use std::collections::BTreeMap;
use std::time::Duration;

/// A running cluster with its records loaded. Each method fails with [`Error::Interrupted`] if the
/// user ends the run.
pub trait Backend {
    /// A load that is being offered.
    type Load;
    /// Whether an interrupted trial is kept, marked as cut.
    const KEEPS_CUT: bool;

    /// Lets time pass without load.
    fn idle(&mut self, length: Duration) -> Result<(), Error>;
    /// Starts the load and returns when the warm-up ends. `edges_s`: when faults begin and end.
    fn warm_up(&mut self, edges_s: Vec<f64>) -> Result<Self::Load, Error>;
    /// Runs the measured phase, with a [`crate::faults::dispatch::Dispatcher`] for its faults, and
    /// awaits the answers.
    fn measure(&mut self, load: Self::Load) -> Result<(LoadResult, Observations), Error>;
    /// Ends all faults, and waits until all nodes run.
    fn heal(&mut self) -> Result<(), Error>;
    /// Whether no fallback replica holds writes of another node.
    fn has_handed_back(&self) -> bool;
    fn read_copies(&mut self, touched: &Touched) -> Result<Vec<Operation>, Error>;
    fn warn(&self, _message: &str) {}
}

/// What was observed during the measured phase, besides the load.
#[derive(Default)]
pub struct Observations {
    /// Ctrl-C ended the phase early.
    pub cut: bool,
    pub processes: Vec<ProcessUse>,
    pub machine: Option<MachineUse>,
    pub counters: BTreeMap<String, f64>,
    /// Of messages between the nodes.
    pub delays: Delays,
    pub faults: Vec<FaultWindow>,
    pub measures: Vec<Measure>,
}

/// Turns an interruption into None.
pub fn unless_interrupted<T>(outcome: Result<T, Error>) -> Result<Option<T>, Error> {
    match outcome {
        Err(Error::Interrupted) => Ok(None),
        outcome => outcome.map(Some),
    }
}

pub fn run<B: Backend>(
    backend: &mut B,
    (id, planned): (&str, &Planned),
    phases: Phases,
    faults: &[Fault],
) -> Result<Trial, Error> {
    backend.idle(Duration::from_secs_f64(phases.settle_s))?;
    let steps = fine_steps(faults, phases.measure_s, planned.seed);
    let load = backend.warm_up(steps.iter().map(|step| step.at_s).collect())?;
    let (mut measured, mut seen) = backend.measure(load)?;
    if planned.measure.contains(&MeasureKind::Promises) && !seen.cut {
        match final_reads(backend, planned, &mut measured) {
            // A part of the copies tells nothing. A resumed run measures the trial again.
            Err(Error::Interrupted) if B::KEEPS_CUT => {
                seen.cut = true;
                measured.timely_reads.clear();
            }
            outcome => outcome?,
        }
    }
    Ok(conclude((id, planned), phases.measure_s, measured, seen))
}

fn final_reads(
    backend: &mut impl Backend,
    planned: &Planned,
    measured: &mut LoadResult,
) -> Result<(), Error> {
    let touched = Touched::of(measured);
    backend.heal()?;
    for round in 0..=MOST_SETTLES {
        backend.idle(SETTLE)?;
        if !planned.cluster.replication.sloppy || backend.has_handed_back() {
            measured.last_reads = backend.read_copies(&touched)?;
            return Ok(());
        } else if round == 0 {
            measured.timely_reads = backend.read_copies(&touched)?;
        }
    }
    backend.warn("fallback replicas may still hold writes; durability is undecided");
    Ok(())
}

fn conclude(
    (id, planned): (&str, &Planned),
    measure_s: f64,
    mut measured: LoadResult,
    mut seen: Observations,
) -> Trial {
    let judgement = judge(planned, &mut measured, &seen.delays, &seen.faults);
    let LoadResult { measured_s, operations, by_node, series, schedule, ended, .. } = measured;
    let mut ranges = KeyRanges::of(planned);
    impact::judge(&mut seen.faults, ended, |it| ranges.number(it), &judgement.broken, measured_s);
    seen.measures.extend(judgement.measures);
    seen.measures.extend(placement::measures(planned, measure_s));
    Trial {
        by_paxos: planned.is_by_paxos(),
        sloppy: planned.cluster.replication.sloppy,
        by_clocks: planned.is_by_clocks(),
        removes: planned.removes_records(),
        id: id.to_string(),
        cell: planned.cell.clone(),
        seed: planned.seed,
        records: planned.records,
        measured_s,
        cut: seen.cut,
        disturbed: seen.machine.map(|it| it.disturbances()).unwrap_or_default(),
        operations,
        by_node,
        series,
        served: Some(measured.served),
        processes: seen.processes,
        machine: seen.machine,
        schedule,
        saturated: measured.saturated,
        faults: seen.faults,
        counters: seen.counters,
        realised_skew: realised_skew(planned, measure_s),
        measures: seen.measures,
        violations: judgement.violations,
        visibility: judgement.visibility,
        judged: judgement.judged,
    }
}
