//! The loop of a run: takes the next trial, has its backend run it, and records the result.

mod findings;
pub mod laws;
pub mod listing;
mod long;
pub mod promises;
pub mod provenance;
mod record;
mod setup;

use self::record::Record;
use crate::backend::all::backends;
use crate::backend::hosts::Fleet;
use crate::backend::{Backend, Context, Work, capacity};
use crate::common::progress::Progress;
use quorate_experiment::common::build::Build;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::common::scratch::Scratch;
use quorate_experiment::plan::{Plan, Planned};
use quorate_report::Summary;
use std::path::PathBuf;
use std::sync::Arc;

/// What the command line decides.
#[derive(Clone, Debug)]
pub struct Options {
    /// Results go to `<out>/<experiment>/<time>-<commit>`.
    pub out: PathBuf,
    /// Keep the nodes' data under `data/` of the run.
    pub keep_data: bool,
    /// The folder of an interrupted run of this plan, to go on with.
    pub resume: Option<PathBuf>,
    pub build: Build,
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
    let Options { out, keep_data, resume, build } = options;
    capacity::check(plan, resume.as_ref().unwrap_or(out))?;
    // The nodes of a resumed run use the disk that the earlier ones had.
    let beside = resume.as_ref().map(|dir| dir.join(".."));
    let folder = Scratch::create(&beside.unwrap_or_else(|| out.join(&plan.spec.name)))?;
    let scratch = folder.path();
    interrupt.will_remove(scratch);
    let (fleet, progress) = (&Arc::new(Fleet::of(plan, build, interrupt)?), &Progress::new());
    let context = Context { plan, fleet, scratch, keep_data: *keep_data, progress, interrupt };
    let mut record = Record::new(context, out, setup::run_info(plan, build, fleet, scratch));
    let mut backends = backends(context);
    for planned in plan.trials.iter().filter(|it| it.cell.repeat == 1) {
        backends[taker(&backends, planned)].check(planned)?;
    }
    let done = resume.as_ref().map_or(Ok(0), |dir| record.resume(dir))?;
    listing::announce(context, done);
    record.check_laws()?;
    record.start();
    let outcome = run_trials(&mut backends, &mut record);
    backends.iter_mut().for_each(|it| it.release(record.writer()));
    progress.clear();
    record.finish(outcome)
}

fn run_trials(backends: &mut [Box<dyn Backend + '_>], record: &mut Record) -> Result<(), Error> {
    while let Some(planned) = record.next_trial() {
        let own = taker(backends, planned);
        if backends[own].needs_quiet() {
            if let Some(breach) = quorate_watchdog::hanging() {
                let why = "and that call still uses a core, which would disturb the next trial";
                return Err(Error::Report(format!("{breach}, {why}")));
            }
            let others = backends.iter_mut().enumerate().filter(|(at, _)| *at != own);
            others.for_each(|(_, it)| it.release(record.writer()));
        }
        backends[own].run(record)?;
    }
    Ok(())
}

fn taker(backends: &[Box<dyn Backend + '_>], planned: &Planned) -> usize {
    backends.iter().position(|it| it.takes(planned)).expect("each trial has a backend")
}
