//! One trial on any backend: settle, warm up, measure, read every copy, and judge.

use crate::analysis::conclusion::{Observations, conclude};
use crate::generator::LoadResult;
use crate::generator::last_reads::{MOST_SETTLES, SETTLE, Touched};
use crate::injection::schedule::fine_steps;
use quorate_checks::Operation;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::spec::{MeasureKind, Phases};
use quorate_report::record::Trial;
use std::time::Duration;

/// A running cluster with its records loaded. Each method fails with [`Error::Interrupted`] if the
/// user ends the run.
pub trait Testbed {
    /// A load that is being offered.
    type Load;
    /// Whether an interrupted trial is kept, marked as cut.
    const KEEPS_CUT: bool;

    /// Lets time pass without load.
    fn idle(&mut self, length: Duration) -> Result<(), Error>;
    /// Starts the load and returns when the warm-up ends. `edges_s`: when faults begin and end.
    fn warm_up(&mut self, edges_s: Vec<f64>) -> Result<Self::Load, Error>;
    /// Runs the measured phase, with a [`crate::injection::dispatch::Dispatcher`] for its faults,
    /// and awaits the answers.
    fn measure(&mut self, load: Self::Load) -> Result<(LoadResult, Observations), Error>;
    /// Ends all faults, and waits until all nodes run.
    fn heal(&mut self) -> Result<(), Error>;
    /// Whether no fallback replica holds writes of another node.
    fn has_handed_back(&self) -> bool;
    fn read_copies(&mut self, touched: &Touched) -> Result<Vec<Operation>, Error>;
    fn warn(&self, _message: &str) {}
}

pub fn run<B: Testbed>(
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
    backend: &mut impl Testbed,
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
