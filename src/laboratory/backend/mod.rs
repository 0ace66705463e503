//! Where trials run. The loop of a run sees each backend through [`Backend`].
//!
//! ```text
//!   simulated ───► simulation: a cluster in virtual time ──────┬─► phases ─► analysis
//!   processes ───► cluster: our nodes, or another store's ─────┘
//!                  servers, started or existing
//!   other_build ─► another `quorate experiment`
//! ```
//!
//! Hosts are not a backend of their own: both `simulated` and `processes` do their work through
//! the agents of a [`Fleet`], which is this process alone unless the experiment names hosts.

pub mod all;
pub mod capacity;
pub mod cluster;
pub mod estimate;
pub mod hosts;
pub mod machine;
pub mod other_build;
pub mod processes;
mod simulated;

use self::hosts::Fleet;
use crate::common::progress::{Progress, summary_line};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::plan::{Plan, Planned};
use quorate_report::RunWriter;
use quorate_report::record::Trial;
use quorate_report::store::hosts::HostUse;
use quorate_strategies::guard::Breach;
use std::path::Path;
use std::sync::Arc;

/// A way to run trials.
pub trait Backend {
    /// Whether a trial is its own. Exactly one backend takes each.
    fn takes(&self, planned: &Planned) -> bool;

    /// Refuses a trial before the first one of the run has begun.
    fn check(&self, _planned: &Planned) -> Result<(), Error> {
        Ok(())
    }

    /// Runs the next trial, and may run its own that follow directly. Each must be kept, skipped or
    /// discarded, in their order.
    ///
    /// # Errors
    /// [`Error::Interrupted`] if the user has ended the run.
    fn run(&mut self, work: &mut dyn Work) -> Result<(), Error>;

    /// Whether it measures in real time, so that servers of other backends would disturb it.
    fn needs_quiet(&self) -> bool {
        true
    }

    /// Ends the servers that it has kept running, and moves their files into the run's folder.
    fn release(&mut self, _writer: Option<&mut RunWriter>) {}
}

/// A run, as a backend sees it.
pub trait Work {
    /// The next trial and all that are known to follow it.
    fn ahead(&self) -> &[Planned];

    /// The trial at this place of [`Work::ahead`].
    fn job(&self, place: usize) -> Job;

    /// Tells the user that the next trial begins.
    fn begin(&self);

    /// Records the result of the next trial, and goes past it.
    fn keep(&mut self, trial: &Trial, hosts: &[HostUse]) -> Result<(), Error>;

    /// Goes past the next trial, whose store is missing.
    ///
    /// # Errors
    /// `why`, if the run would be left without any trial.
    fn skip(&mut self, why: Error) -> Result<(), Error>;

    /// Whether a trial uses a strategy that is known to be broken.
    fn rules_out(&self, planned: &Planned) -> bool;

    /// Goes past the next trial, and rules out the strategies that have broken in it.
    fn discard(&mut self, breaches: &[Breach]) -> Result<(), Error>;

    /// None before the first trial is kept.
    fn writer(&mut self) -> Option<&mut RunWriter>;
}

/// A trial with its names in a run.
pub struct Job {
    /// The name of its folder.
    pub id: String,
    pub title: String,
    pub planned: Planned,
}

/// What the backends of a run share.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub plan: &'a Plan,
    pub fleet: &'a Arc<Fleet>,
    /// A folder that is removed after the run.
    pub scratch: &'a Path,
    pub keep_data: bool,
    pub progress: &'a Progress,
    pub interrupt: &'a Interrupt,
}

impl Context<'_> {
    /// Prints the result of a trial in one line.
    fn show(&self, title: &str, trial: &Trial) {
        self.progress.say(&format!("{title}: {}", summary_line(trial)));
    }
}
