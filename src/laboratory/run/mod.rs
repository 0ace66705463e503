//! The whole run: starts clusters as they are needed, runs trial after trial, and records the
//! results.

pub mod closed_form;
mod estimate;
mod generators;
pub mod interrupt;
pub mod judge;
mod listing;
pub mod machine;
pub mod measures;
pub mod other_build;
pub(crate) mod phases;
pub(crate) mod placement;
mod priming;
pub mod progress;
pub mod provenance;
pub mod reference;
pub mod scratch;
mod servers;
pub(crate) mod setup;
mod status;
pub(crate) mod traces;
pub mod trial;
mod utilisation;

pub use self::estimate::expected;
pub use self::listing::listing;
use crate::cluster::Cluster;
use crate::error::Error;
use crate::extras::{ExperimentPlan, Stage};
use crate::faults;
use crate::hosts::Fleet;
use crate::load::preparation::Step;
use crate::matrix::{self, Plan, Planned};
use crate::run::generators::Clients;
use crate::run::interrupt::Interrupt;
use crate::run::other_build::Left;
use crate::run::phases::unless_interrupted;
use crate::run::progress::{Progress, length, summary_line};
use crate::run::scratch::Scratch;
use crate::run::trial::Processes;
use crate::simulation;
use crate::spec::{Backend, Fresh};
use crate::target::{promises, store_name};
use quorate_report::hosts::{self, HostUse};
use quorate_report::measure::Measure;
use quorate_report::trial::{FORMAT, Mode, RunInfo, SIMULATION, Trial};
use quorate_report::{RunWriter, Summary, search};
use rustix::process::Signal;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// What the command line decides.
#[derive(Clone, Debug)]
pub struct Options {
    /// Results go to `<out>/<experiment>/<time>-<commit>`.
    pub out: PathBuf,
    /// Keep the nodes' data under `data/` of the run.
    pub keep_data: bool,
    /// The folder of an interrupted run of this plan, to go on with.
    pub resume: Option<PathBuf>,
    pub build: provenance::Build,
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
    run_experiment(&plan.clone().into(), options, interrupt)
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
    crate::capacity::check(plan, options.resume.as_ref().unwrap_or(&options.out))?;
    // The nodes of a resumed run use the disk that the earlier ones had.
    let beside = options.resume.as_ref().map(|dir| dir.join(".."));
    let scratch = Scratch::create(&beside.unwrap_or_else(|| options.out.join(&plan.spec.name)))?;
    interrupt.will_remove(scratch.path());
    let fleet = Fleet::of(plan, &options.build, interrupt)?;
    let mut runner = Runner::new(plan, options, interrupt, scratch, fleet);
    runner.info.provenance.command = provenance::command(&plan.trials);
    runner.check_builds()?;
    if let Some(dir) = &options.resume {
        let reopened = RunWriter::reopen(dir, &runner.info);
        let (writer, trials) = reopened.map_err(|error| Error::Report(error.to_string()))?;
        runner.progress.say(&format!("trials that are there already: {}", trials.len()));
        runner.writer = Some(writer);
        runner.finished = trials.into_iter().map(|trial| (trial.id.clone(), trial)).collect();
    }
    runner.announce();
    let outcome = runner.run_trials();
    runner.end_cluster();
    runner.progress.clear();
    let done = outcome.as_ref().is_ok_and(|done| *done);
    let Some(mut writer) = runner.writer.take() else {
        return Err(outcome.err().unwrap_or(Error::Interrupted));
    };
    writer.name_skipped(&runner.info.skipped);
    let summary = writer.finish(!done).map_err(|error| Error::Report(error.to_string()))?;
    match outcome {
        Ok(_) => Ok(summary),
        Err(error) => {
            let dir = provenance::quoted(&summary.dir.to_string_lossy());
            runner.progress.say(&format!("{dir} was kept; `--resume {dir}` continues the run"));
            Err(error)
        }
    }
}

/// Values of an earlier trial have the names of this one's, so a history begins with a new load.
fn needs_reload(planned: &Planned) -> bool {
    planned.measure.iter().any(|kind| kind.needs_history())
}

/// Whether `next` cannot run on the cluster that `before` ran on.
fn needs_fresh(plan: &Plan, before: &Planned, next: &Planned) -> bool {
    let changed = before.workload.inserts()
        || before.workload.ttl_s.is_some()
        || before.workload.share(|it| it.delete) > 0.0
        || before.workload.shrinks_records()
        || crate::load::cart::Carts::of(before).is_some()
        // Siblings pile up.
        || before.cluster.strategies.conflict.build().keeps_concurrent();
    plan.spec.cluster.fresh == Fresh::PerTrial
        || before.other_build.is_some()
        || next.other_build.is_some()
        || changed
        || faults::leave_damage(&before.faults)
        || needs_reload(next) && (before.counts() || !before.faults.is_empty())
        || !before.shares_cluster(next)
}

struct Runner<'a> {
    plan: &'a ExperimentPlan,
    /// The trials of the plan, and then those that are measured again.
    work: Vec<Planned>,
    /// Trials of an interrupted run, by their ids.
    finished: BTreeMap<String, Trial>,
    /// What the search for the highest rate has tried. With a shape, a cell has another rate.
    searched: Vec<(f64, Trial)>,
    options: &'a Options,
    interrupt: &'a Interrupt,
    progress: Progress,
    begin: Instant,
    info: RunInfo,
    /// Created after the first trial, so that a run without one leaves no folder.
    writer: Option<RunWriter>,
    running: Option<RunningCluster>,
    /// What another build left of the last trial.
    left: Option<Left>,
    fleet: Arc<Fleet>,
    scratch: Scratch,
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

impl<'a> Runner<'a> {
    fn new(
        plan: &'a ExperimentPlan,
        options: &'a Options,
        interrupt: &'a Interrupt,
        scratch: Scratch,
        fleet: Fleet,
    ) -> Runner<'a> {
        let spec = &plan.spec;
        let mut info = RunInfo {
            format: FORMAT,
            experiment: spec.name.clone(),
            question: spec.question.clone(),
            backend: setup::backends(plan),
            setup: setup::describe(plan),
            tuned: setup::tuned(plan),
            draws_rings: plan.draws_rings,
            targets: setup::targets(plan),
            answer: spec.answer.clone(),
            expect: spec.expect.clone(),
            stores: promises(plan),
            skipped: BTreeMap::new(),
            interrupted: true,
            searched: spec.searches_rate(),
            shaped: plan.trials.iter().any(Planned::rate_varies),
            provenance: provenance::collect(
                &options.build,
                spec.seed,
                plan.trials.iter().map(provenance::durability_of),
                scratch.path(),
            ),
            builds: BTreeMap::new(),
            made_with: BTreeMap::new(),
            resumed_utc: Vec::new(),
        };
        info.made_with = provenance::made_with(&info.provenance, &plan.trials);
        if fleet.is_remote() {
            provenance::describe_hosts(&mut info, &fleet, &plan.trials);
        }
        if info.backend == SIMULATION {
            info.provenance.file_system = "simulated disks".to_string();
        }
        let progress = Progress::new();
        Runner {
            plan,
            work: plan.trials.clone(),
            finished: BTreeMap::new(),
            searched: Vec::new(),
            options,
            interrupt,
            progress,
            begin: Instant::now(),
            info,
            writer: None,
            running: None,
            left: None,
            fleet: Arc::new(fleet),
            scratch,
        }
    }

    /// Better now than after the trials of the others: whether each build understands its own.
    fn check_builds(&self) -> Result<(), Error> {
        let once = self.plan.trials.iter().filter(|planned| planned.cell.repeat == 1);
        let mut builds = once.filter_map(|planned| planned.other_build.as_ref());
        builds.try_for_each(|build| build.check(&self.scratch.path().join("check")))
    }

    fn announce(&self) {
        let Plan { spec, trials, drawn, .. } = &self.plan.base;
        let number = trials.len();
        let expected = length(expected(self.plan));
        let (one, many) =
            if spec.searches_rate() { ("search", "searches") } else { ("trial", "trials") };
        let what = if number == 1 { one } else { many };
        self.progress.say(&format!("{}: {}", spec.name, spec.question));
        let done = Some(self.finished.len()).filter(|done| *done > 0);
        let done = done.map_or(String::new(), |done| format!(" in all; already measured: {done}"));
        let primes = self.plan.extras.experiment.prime_s > 0.0;
        let priming = if primes { " plus priming" } else { "" };
        self.progress.say(&format!("{number} {what}, about {expected}{priming}{done}"));
        self.plan.extras.notes.iter().for_each(|note| self.progress.say(note));
        if self.fleet.is_remote() {
            let names = Vec::from_iter(self.fleet.hosts.iter().map(|it| it.name.as_str()));
            self.progress.say(&format!("hosts: {}", names.join(", ")));
        }
        self.plan.warning().inspect(|warning| self.progress.say(warning));
        if !drawn.is_empty() {
            self.progress.say(&format!("faults that were drawn:\n{}", drawn.trim_end()));
        }
    }

    /// Runs all trials, and at the end those again that were disturbed. False if the user ended the
    /// run.
    fn run_trials(&mut self) -> Result<bool, Error> {
        let mut before: Option<Planned> = None;
        let mut next = 0;
        while let Some(planned) = self.work.get(next).cloned() {
            let index = next;
            if let Some(trial) = self.finished.remove(&id(index)) {
                self.follow(&trial, &planned);
                next += 1;
                continue;
            }
            if planned.backend == Backend::Simulation {
                next = self.simulated_until(index);
                if !self.simulate(index..next)? {
                    return Ok(false);
                }
                continue;
            }
            next += 1;
            let id = id(index);
            if before.is_none_or(|it| !self.can_follow(&it, &planned)) {
                self.end_cluster();
                match self.start(&id, &planned).and_then(|()| self.prime(index)) {
                    Err(Error::Interrupted) => return Ok(false),
                    // The others can still be compared.
                    Err(error @ Error::NoProgram { .. })
                        if self.writer.is_some() || next < self.work.len() =>
                    {
                        let title = title(index + 1, self.work.len(), &planned);
                        self.progress.say(&format!("{title}: skipped: {error}"));
                        self.info.skipped.insert(store_name(&planned), error.to_string());
                        before = None;
                        continue;
                    }
                    outcome => outcome?,
                }
            } else if needs_reload(&planned)
                && unless_interrupted(self.prepare(&planned, &Step::Load))?.is_none()
            {
                return Ok(false);
            }
            let title = title(index + 1, self.work.len(), &planned);
            self.progress.step(&title);
            self.progress.ends_in(self.left(index));
            let Some((trial, hosts)) = self.trial(&id, &planned)? else { return Ok(false) };
            self.progress.say(&format!("{title}: {}", summary_line(&trial)));
            // First, because a resumed run skips the trials that are recorded.
            if !trial.cut && unless_interrupted(self.complete(&planned, &trial))?.is_none() {
                return Ok(false);
            }
            self.record(&trial, &hosts)?;
            self.follow(&trial, &planned);
            if self.interrupt.is_set() {
                return Ok(false);
            }
            before = Some(planned);
        }
        Ok(true)
    }

    /// Whether `next` runs on the cluster of `before`.
    fn can_follow(&self, before: &Planned, next: &Planned) -> bool {
        !needs_fresh(self.plan, before, next)
            && self.plan.extras.of(before) == self.plan.extras.of(next)
    }

    /// What is expected of the trials from this one on. How many a search takes is not known
    /// before its end.
    fn left(&self, index: usize) -> Duration {
        match self.plan.spec.searches_rate() {
            true => expected(self.plan).saturating_sub(self.begin.elapsed()),
            false => estimate::of(self.plan, &self.work[index..]),
        }
    }

    /// Adds the trials that a result asks for.
    fn follow(&mut self, trial: &Trial, planned: &Planned) {
        if self.plan.spec.searches_rate() && planned.has_cpu_cost() {
            self.search(trial, planned);
        } else if planned.backend == Backend::Processes {
            self.repeat_disturbed(trial, planned);
        }
    }

    /// Plans the next trial in the search for a choice's highest rate, behind those of the others.
    fn search(&mut self, trial: &Trial, planned: &Planned) {
        let (Mode::Open { .. }, Some(rate)) = (planned.cell.mode, planned.load.rate) else {
            return;
        };
        self.searched.push((rate, trial.clone()));
        self.searched.iter_mut().for_each(|(_, trial)| trial.judged.history = Vec::new());
        let (choice, spec) = (planned.cell.at_any_rate(), &self.plan.spec);
        let all = self.searched.iter().map(|(rate, trial)| (*rate, trial));
        let own: Vec<_> = all.filter(|(_, it)| it.cell.at_any_rate() == choice).collect();
        let next =
            search::after(&self.info, &own, spec.repeats as usize, spec.retry_disturbed as usize);
        let Some((rate, repeat)) = next else { return };
        let mut next = planned.clone();
        let times = rate / planned.load.rate.unwrap_or(rate);
        let count = &mut next.workload.operation_count;
        *count = ((*count as f64 * times).round() as u64).max(1);
        (next.cell.repeat, next.load.rate) = (repeat, Some(rate));
        next.cell.mode = next.load.offered(spec.phases.measure_s);
        self.work.push(self.plan.afresh(next, self.work.len()));
    }

    /// Puts a disturbed trial at the end of the work, where the disturbance may be over. A machine
    /// that is never calm makes the run a sixth longer for each of `retry_disturbed`, or by so many
    /// trials if that is more.
    fn repeat_disturbed(&mut self, trial: &Trial, planned: &Planned) {
        let (all, retries) = (self.plan.trials.len(), self.plan.spec.retry_disturbed as usize);
        let runs = self.work.iter().filter(|other| other.cell == planned.cell).count();
        let most = all + retries.max(all * retries / 6);
        if trial.is_disturbed() && runs <= retries && self.work.len() < most {
            self.work.push(self.plan.afresh(planned.clone(), self.work.len()));
        }
    }

    /// The first trial from `first` on that runs on real processes.
    fn simulated_until(&self, first: usize) -> usize {
        let simulated = |planned: &&Planned| planned.backend == Backend::Simulation;
        first + self.work[first..].iter().take_while(simulated).count()
    }

    /// Simulates neighbouring trials. False if the user ended the run.
    fn simulate(&mut self, places: Range<usize>) -> Result<bool, Error> {
        let (plan, interrupt, first) = (self.plan, self.interrupt, places.start);
        let all = self.work.len();
        let bench = simulation::Bench::new(&plan.spec, interrupt);
        let work = self.work[places.clone()].to_vec();
        let trials: Vec<(String, &Planned)> = places.map(id).zip(&work).collect();
        self.progress.step("simulating");
        let (fleet, progress) = (Arc::clone(&self.fleet), self.progress.clone());
        let warn = |it: &str| progress.say(it);
        simulation::run_on(&fleet, &bench, &trials, &plan.extras, &warn, |place, trial| {
            let index = first + place;
            let title = title(index + 1, all, &work[place]);
            self.progress.say(&format!("{title}: {}", summary_line(&trial)));
            self.progress.at((place + 1) as f64 / trials.len() as f64, String::new);
            self.follow(&trial, &work[place]);
            self.record(&trial, &[])
        })
    }

    fn trial(
        &mut self,
        id: &str,
        planned: &Planned,
    ) -> Result<Option<(Trial, Vec<HostUse>)>, Error> {
        if let Some(build) = &planned.other_build {
            let dir = self.scratch.path().join(id);
            let keep_data = self.options.keep_data;
            let done = build.run((id, planned), &dir, keep_data, &self.progress, self.interrupt)?;
            let Some((trial, left)) = done else { return Ok(None) };
            self.left = Some(left);
            return Ok(Some((trial, Vec::new())));
        }
        let running = self.running.as_mut().expect("a trial follows the start of its cluster");
        let faults = faults::target::cast(&planned.faults, planned);
        let mut backend = Processes {
            cluster: &mut running.cluster,
            planned,
            hosts: Vec::new(),
            loads: self.plan.extras.experiment.stage == Stage::Load,
            status: status::Status::new(self.plan.extras.experiment.status_s),
            phases: planned.phases(self.plan.spec.phases_on(planned.backend)),
            faults: &faults,
            progress: &self.progress,
            interrupt: self.interrupt,
        };
        let mut trial = backend.run(id)?;
        trial.iter_mut().for_each(|it| it.measures.extend_from_slice(&running.primed));
        Ok(trial.map(|it| (it, if self.fleet.is_remote() { backend.hosts } else { Vec::new() })))
    }

    /// Records a trial; the first one creates the folder of the run.
    fn record(&mut self, trial: &Trial, used: &[HostUse]) -> Result<(), Error> {
        let failed = |error: quorate_report::ReportError| Error::Report(error.to_string());
        if self.writer.is_none() {
            let spec = setup::spelled_out(self.plan);
            let writer = RunWriter::create_in(&self.options.out, &self.info, &spec);
            self.writer = Some(writer.map_err(failed)?);
        }
        let Some(writer) = &mut self.writer else { return Ok(()) };
        writer.add(trial).and_then(|()| hosts::write(writer.dir(), &trial.id, used)).map_err(failed)
    }

    /// Ends the nodes and moves their logs, and with `--keep-data` their data, to the run's folder.
    fn end_cluster(&mut self) {
        if let (Some(left), Some(writer)) = (self.left.take(), &mut self.writer) {
            let moved = left.keep_in(writer);
            moved.unwrap_or_else(|error| self.progress.say(&error.to_string()));
        }
        let Some(RunningCluster { clients, mut cluster, dir, id, .. }) = self.running.take() else {
            return;
        };
        drop(clients);
        cluster.shut_down(if self.options.keep_data { Signal::TERM } else { Signal::KILL });
        cluster.shut_down(Signal::KILL);
        let Some(writer) = &self.writer else { return };
        let fetch = if self.options.keep_data { Cluster::fetch_data } else { Cluster::fetch_logs };
        if let Err(error) = fetch(&cluster) {
            self.progress.say(&format!("some files of trial {id} are missing: {error}"));
        }
        for (node, from) in cluster.logs().filter(|it| it.1.exists()) {
            self.rename(from, &writer.log_path(&id, &node));
        }
        if self.options.keep_data {
            let data = writer.dir().join("data");
            // The rename that follows says what is wrong.
            let _ = std::fs::create_dir_all(&data);
            self.rename(&dir, &data.join(&id));
        }
    }

    fn rename(&self, from: &Path, to: &Path) {
        if let Err(error) = std::fs::rename(from, to) {
            self.progress.say(&format!(
                "cannot move {} to {}: {error}",
                from.display(),
                to.display()
            ));
        }
    }
}

/// Names the folder of a trial by its place in the plan.
fn id(index: usize) -> String {
    format!("{:03}", index + 1)
}

/// `trial 3/30 ycsb_a R=1 W=3, open loop at 3000/s`.
pub fn title(number: usize, of: usize, planned: &Planned) -> String {
    format!("trial {number}/{of} {}", matrix::title(planned))
}
