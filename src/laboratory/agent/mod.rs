//! The agent does everything that must happen on a particular host: it runs nodes, generates load,
//! samples resources and simulates.
//!
//! ```text
//!   runner ─► Host ─┬─► Agent                                    without `hosts`: a function call
//!                   └─► launcher ─► `quorate agent` ─► Agent     over stdin and stdout
//! ```
//!
//! `calls` lists what a runner can ask. Both sides are the same build, so the protocol has no
//! versions.
//!
//! # Invariants
//!
//! * An agent serves only its standard input.
//! * When that closes or falls silent, the agent kills its processes and removes its files. If the
//!   agent is killed, the kernel kills its processes.

pub(crate) mod calls;
mod files;
pub(crate) mod generator;
mod keys;
mod network;
pub(crate) mod processes;
pub(crate) mod sample;
mod serve;
pub(crate) mod transfer;
pub(crate) mod wire;

pub use serve::serve;

use self::transfer::{PackedPlan, PackedTrial};
use crate::error::Error;
use crate::extras::ExperimentExtras;
use crate::run::interrupt::Interrupt;
use crate::run::provenance::Build;
use crate::simulation::Bench;
use crate::spec::Phases;
use parking_lot::Mutex;
use quorate_platform::this_program;
use serde_json::Value;
use std::path::PathBuf;

/// Runs one job of [`crate::hosts::sweep`].
pub type Job = fn(Value) -> Result<Value, String>;

#[derive(Default)]
pub(crate) struct Agent {
    /// Where its files go. Empty in the runner's own process.
    dir: PathBuf,
    job: Option<Job>,
    cancelled: Interrupt,
    processes: Mutex<processes::Table>,
    keys: Mutex<keys::Keys>,
    ports: Mutex<network::Reserved>,
    generator: Mutex<generator::Generator>,
    sample: Mutex<Option<sample::Sampling>>,
}

impl Agent {
    /// Ends long calls early, now and in future.
    fn cancel(&self) -> Result<(), Error> {
        self.cancelled.set();
        Ok(())
    }

    fn simulate(
        &self,
        id: String,
        plan: PackedPlan,
        extras: ExperimentExtras,
        phases: Phases,
    ) -> Result<Option<PackedTrial>, Error> {
        let bench = Bench { phases, interrupt: &self.cancelled };
        let trial = bench.run_with(&id, &plan.unpack()?, &extras)?;
        Ok(trial.map(PackedTrial::new))
    }

    fn run_job(&self, job: Value) -> Result<Result<Value, String>, Error> {
        Ok(self.job.map_or_else(|| Err("this agent runs no jobs".to_string()), |run| run(job)))
    }
}

/// The version, commit and checksum of this program, separated by spaces. The checksum tells apart
/// builds of one commit, such as programs with their own strategies.
///
/// # Errors
/// If the program's file cannot be read.
pub fn identity(build: &Build) -> Result<String, Error> {
    let program = this_program();
    Ok(identity_of(build, &std::fs::read(&program).map_err(Error::io("read", &program))?))
}

pub(crate) fn identity_of(build: &Build, program: &[u8]) -> String {
    let (version, checksum) = (env!("CARGO_PKG_VERSION"), crc32fast::hash(program));
    format!("{version} {} {checksum:08x}{:x}", build.commit, program.len())
}
