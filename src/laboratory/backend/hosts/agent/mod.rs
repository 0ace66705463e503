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

pub mod calls;
mod files;
pub mod generator;
pub mod http;
mod keys;
mod network;
pub mod processes;
pub mod sample;
mod serve;
mod strategies;
pub mod transfer;
pub mod wire;

pub use self::serve::serve;

use self::transfer::{PackedPlan, PackedTrial};
use parking_lot::Mutex;
use quorate_experiment::common::build::Build;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::common::{program, python};
use quorate_experiment::settings::spec::Phases;
use quorate_measurement::simulation::{Bench, Done};
use quorate_strategies::guard::Breach;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Runs one job of [`super::sweep`].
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
    /// The trials that it is simulating, by their ids.
    simulating: Mutex<BTreeMap<String, Done>>,
}

impl Agent {
    /// Ends long calls early, now and until it connects to another cluster.
    fn cancel(&self) -> Result<(), Error> {
        self.cancelled.set();
        Ok(())
    }

    fn simulate(
        &self,
        id: String,
        plan: PackedPlan,

        phases: Phases,
    ) -> Result<Option<Result<PackedTrial, Vec<Breach>>>, Error> {
        let bench = Bench { phases, interrupt: &self.cancelled };
        let (planned, done) = (plan.unpack()?, Done::default());
        self.simulating.lock().insert(id.clone(), done.clone());
        let trial = bench.simulate(&id, &planned, &done);
        self.simulating.lock().remove(&id);
        Ok(trial?.map(|it| it.map(PackedTrial::new)))
    }

    fn simulated_shares(&self) -> Result<BTreeMap<String, f64>, Error> {
        Ok(self.simulating.lock().iter().map(|(id, done)| (id.clone(), done.get())).collect())
    }

    fn run_job(&self, job: Value) -> Result<Result<Value, String>, Error> {
        Ok(self.job.map_or_else(|| Err("this agent runs no jobs".to_string()), |run| run(job)))
    }
}

/// The version, commit and checksum of this program, separated by spaces. The checksum tells apart
/// builds of one commit, such as programs with their own strategies. With Python files, the
/// interpreter's version stands before it.
///
/// # Errors
/// If the program's file cannot be read.
pub fn identity(build: &Build) -> Result<String, Error> {
    let program = program::file();
    Ok(identity_of(build, &std::fs::read(&program).map_err(Error::io("read", &program))?))
}

pub(crate) fn identity_of(build: &Build, program: &[u8]) -> String {
    let (version, checksum) = (env!("CARGO_PKG_VERSION"), crc32fast::hash(program));
    let python = python::interpreter().filter(|_| !python::files().is_empty());
    // The minor version, which decides on the language.
    let python =
        python.and_then(|it| it.version.rsplit_once('.')).map(|it| format!(" python{}", it.0));
    let (commit, python) = (build.commit, python.unwrap_or_default());
    format!("{version} {commit}{python} {checksum:08x}{:x}", program.len())
}
