//! The backend of real servers: our nodes or another store's, started by the run or existing.
//!
//! A cluster is kept for the next trial where the plan allows it. `servers` starts or finds one,
//! `priming` warms it up, and `trial` measures on it.

pub mod gauges;
pub mod generators;
mod journal;
mod nodes;
mod orders;
mod priming;
mod servers;
pub mod timeline;
pub mod trial;
mod utilisation;

use self::generators::Clients;
use self::trial::RealTrial;
use super::cluster::{Cluster, breach_folder};
use super::{Backend, Context, Job, Work};
use crate::common::status::Status;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::reuse::{can_follow, needs_reload};
use quorate_experiment::plan::roles::cast;
use quorate_experiment::settings::spec;
use quorate_experiment::settings::spec::Stage;
use quorate_measurement::generator::preparation::Step;
use quorate_report::RunWriter;
use quorate_report::record::{Measure, Trial};
use quorate_report::store::hosts::HostUse;
use quorate_strategies::guard::{Breach, Scope, caught};
use rustix::process::Signal;
use std::path::{Path, PathBuf};

pub struct Processes<'a> {
    context: Context<'a>,
    running: Option<RunningCluster>,
    /// The latest trial on the running cluster.
    before: Option<Planned>,
}

/// A running cluster with its records loaded. The clients are dropped first.
struct RunningCluster {
    clients: Clients,
    cluster: Cluster,
    /// Its files, inside the scratch folder.
    dir: PathBuf,
    /// The first trial that ran on it; names its logs.
    id: String,
    /// What each of its trials reports of the priming.
    primed: Vec<Measure>,
}

impl Backend for Processes<'_> {
    fn takes(&self, planned: &Planned) -> bool {
        planned.backend == spec::Backend::Processes && planned.other_build.is_none()
    }

    fn run(&mut self, work: &mut dyn Work) -> Result<(), Error> {
        let Job { id, title, planned } = work.job(0);
        if self.before.take().is_none_or(|it| !can_follow(self.context.plan, &it, &planned)) {
            self.release(work.writer());
        }
        let dir = self
            .running
            .as_ref()
            .map_or_else(|| self.context.scratch.join(&id), |it| it.dir.clone());
        // Those of the planning may be of any trial.
        Scope::of_process().take_breaches();
        let measured = caught(|| self.measure(work, &id, &planned));
        // A broken strategy explains any error of its nodes.
        let breaches = self.breaches(&planned, &dir)?;
        if !breaches.is_empty() {
            work.discard(&breaches)?;
            self.release(work.writer());
            return self.context.interrupt.check();
        }
        let (trial, hosts) = match measured.map_err(|it| Error::Report(it.to_string()))? {
            Err(error @ Error::NoProgram { .. }) => return work.skip(error),
            outcome => outcome?,
        };
        self.context.show(&title, &trial);
        // First, because a resumed run skips the trials that are recorded.
        if !trial.cut {
            self.complete(&planned, &trial)?;
        }
        work.keep(&trial, &hosts)?;
        self.before = Some(planned);
        self.context.interrupt.check()
    }

    fn release(&mut self, writer: Option<&mut RunWriter>) {
        self.before = None;
        let Some(RunningCluster { clients, mut cluster, dir, id, .. }) = self.running.take() else {
            return;
        };
        drop(clients);
        cluster.shut_down(if self.context.keep_data { Signal::TERM } else { Signal::KILL });
        cluster.shut_down(Signal::KILL);
        let Some(writer) = writer else { return };
        let fetch = if self.context.keep_data { Cluster::fetch_data } else { Cluster::fetch_logs };
        if let Err(error) = fetch(&cluster) {
            self.context.progress.say(&format!("some files of trial {id} are missing: {error}"));
        }
        for (node, from) in cluster.logs().filter(|it| it.1.exists()) {
            self.rename(from, &writer.log_path(&id, &node));
        }
        if self.context.keep_data {
            let data = writer.dir().join("data");
            // The rename that follows says what is wrong.
            let _ = std::fs::create_dir_all(&data);
            self.rename(&dir, &data.join(&id));
        }
    }
}

impl<'a> Processes<'a> {
    pub fn new(context: Context<'a>) -> Processes<'a> {
        Processes { context, running: None, before: None }
    }

    /// Runs a trial on the running cluster, or else on a new one.
    fn measure(
        &mut self,
        work: &dyn Work,
        id: &str,
        planned: &Planned,
    ) -> Result<(Trial, Vec<HostUse>), Error> {
        if self.running.is_none() {
            self.start(id, planned)?;
            self.prime(work.ahead())?;
        } else if needs_reload(planned) {
            self.prepare(planned, &Step::Load)?;
        }
        work.begin();
        self.trial(id, planned)
    }

    /// Those in the nodes of the cluster in `dir`, and in the load generators.
    fn breaches(&self, planned: &Planned, dir: &Path) -> Result<Vec<Breach>, Error> {
        if planned.outside_strategies().is_empty() {
            return Ok(Vec::new());
        }
        let each = self.context.fleet.hosts.iter().map(|it| it.breaches(breach_folder(it, dir)));
        Ok(each.collect::<Result<Vec<_>, _>>()?.concat())
    }

    fn trial(&mut self, id: &str, planned: &Planned) -> Result<(Trial, Vec<HostUse>), Error> {
        let Context { plan, fleet, progress, interrupt, .. } = self.context;
        let running = self.running.as_mut().expect("a trial follows the start of its cluster");
        let mut real = RealTrial {
            cluster: &mut running.cluster,
            planned,
            hosts: Vec::new(),
            loads: plan.spec.stage == Stage::Load,
            status: Status::new(plan.spec.status_s),
            phases: planned.phases(plan.spec.phases_on(planned.backend)),
            faults: &cast(&planned.faults, planned),
            progress,
            interrupt,
        };
        let mut trial = real.run(id)?.ok_or(Error::Interrupted)?;
        trial.measures.extend_from_slice(&running.primed);
        Ok((trial, if fleet.is_remote() { real.hosts } else { Vec::new() }))
    }

    fn rename(&self, from: &Path, to: &Path) {
        if let Err(error) = std::fs::rename(from, to) {
            self.context.progress.say(&format!(
                "cannot move {} to {}: {error}",
                from.display(),
                to.display()
            ));
        }
    }
}
