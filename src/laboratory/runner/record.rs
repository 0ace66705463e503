//! The state of a run: its queue of trials, and the folder into which their results go.

use super::findings::Findings;
use super::setup;
use crate::backend::{Context, Job, Work, estimate};
use crate::common::shell::quoted;
use quorate_experiment::common::error::{Error, unless_interrupted};
use quorate_experiment::common::python;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::names::{id, store_name};
use quorate_experiment::plan::queue::Queue;
use quorate_experiment::settings::spec::Backend;
use quorate_report::record::{Design, RunInfo, Trial};
use quorate_report::store::hosts::HostUse;
use quorate_report::store::{hosts, read_findings, read_spec};
use quorate_report::{ReportError, RunWriter, Summary};
use quorate_strategies::guard::Breach;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};

pub struct Record<'a> {
    context: Context<'a>,
    out: &'a Path,
    info: RunInfo,
    queue: Queue<'a>,
    /// Trials of an interrupted run, by their ids.
    finished: BTreeMap<String, Trial>,
    /// Created after the first trial, so that a run without one leaves no folder.
    writer: Option<RunWriter>,
    findings: Findings,
    /// The trials that tell how long later ones take, and how long they have taken.
    ran: (Vec<Planned>, Duration),
    /// When the last trial ended.
    since: Instant,
}

fn failed(error: ReportError) -> Error {
    Error::Report(error.to_string())
}

impl<'a> Record<'a> {
    pub fn new(context: Context<'a>, out: &'a Path, info: RunInfo) -> Record<'a> {
        let (queue, finished) = (Queue::new(context.plan), BTreeMap::new());
        let (findings, ran, since) = (Findings::default(), Default::default(), Instant::now());
        Record { context, out, info, queue, finished, writer: None, findings, ran, since }
    }

    /// Rules out the strategies that break a law of safety.
    pub fn check_laws(&mut self) -> Result<(), Error> {
        self.findings.check_laws(self.context)?;
        self.write_findings()
    }

    fn write_findings(&self) -> Result<(), Error> {
        self.writer.iter().try_for_each(|it| it.write_findings(&self.findings.all)).map_err(failed)
    }

    /// Goes on with the run in this folder. Returns how many trials it has.
    pub fn resume(&mut self, dir: &Path) -> Result<usize, Error> {
        let (mut writer, trials) = RunWriter::reopen(dir, &self.info).map_err(failed)?;
        let (plan, spec) = (self.context.plan, read_spec(dir).map_err(failed)?);
        if Design::of(&spec).added_repeats.len() < plan.spec.added_repeats.len() {
            writer.extend(&setup::spelled_out(plan)).map_err(failed)?;
        }
        (self.writer, self.findings.all) = (Some(writer), read_findings(dir).map_err(failed)?);
        self.finished = trials.into_iter().map(|trial| (trial.id.clone(), trial)).collect();
        Ok(self.finished.len())
    }

    /// The next trial that has no result yet, and is not ruled out.
    pub fn next_trial(&mut self) -> Option<&Planned> {
        while let Some(planned) = self.queue.ahead().first() {
            if let Some(trial) = self.finished.remove(&id(self.queue.place())) {
                self.findings.note_kept(&trial.id, planned);
                self.queue.follow(&self.info, &trial);
            } else if self.findings.rule_out(planned) {
                self.queue.skip();
            } else {
                break;
            }
        }
        self.ahead().first()
    }

    /// Starts the clock by which the estimate is corrected.
    pub fn start(&mut self) {
        self.next_trial();
        self.since = Instant::now();
        self.forecast();
    }

    fn forecast(&self) {
        let (Context { plan, progress, .. }, (ran, taken)) = (self.context, &self.ran);
        if self.ahead().is_empty() {
            return;
        } else if !plan.spec.searches_rate() {
            return progress.ends_in(estimate::corrected(plan, (ran, *taken), self.ahead()));
        }
        // How many trials a search takes is not known before its end.
        let all = plan.trials.len() as u32 * estimate::trials_per_search(plan);
        let each = taken.checked_div(ran.len() as u32).unwrap_or(estimate::expected(plan) / all);
        let left = all.saturating_sub(self.queue.place() as u32);
        progress.ends_in(each * left.max(self.ahead().len() as u32));
    }

    /// Draws what was measured, however the trials have ended.
    pub fn finish(self, outcome: Result<(), Error>) -> Result<Summary, Error> {
        if let Some(error) = self.findings.nothing_left() {
            return Err(outcome.err().unwrap_or(error));
        }
        let Some(mut writer) = self.writer else {
            return Err(outcome.err().unwrap_or(Error::Interrupted));
        };
        writer.name_skipped(&self.info.skipped);
        let summary = writer.finish(outcome.is_err()).map_err(failed)?;
        if let Err(error) = unless_interrupted(outcome) {
            let dir = quoted(&summary.dir.to_string_lossy());
            let advice = format!("{dir} was kept; `--resume {dir}` continues the run");
            self.context.progress.say(&advice);
            return Err(error);
        }
        Ok(summary)
    }
}

impl Work for Record<'_> {
    fn ahead(&self) -> &[Planned] {
        self.queue.ahead()
    }

    fn job(&self, place: usize) -> Job {
        let (planned, past) = (self.ahead()[place].clone(), self.queue.place());
        Job { id: id(past + place), title: self.queue.title(past + place), planned }
    }

    fn begin(&self) {
        self.context.progress.step(&self.job(0).title);
    }

    fn keep(&mut self, trial: &Trial, used: &[HostUse]) -> Result<(), Error> {
        let writer = match &mut self.writer {
            Some(writer) => writer,
            none => {
                let spec = setup::spelled_out(self.context.plan);
                let writer = RunWriter::create_in(self.out, &self.info, &spec).map_err(failed)?;
                writer.write_findings(&self.findings.all).map_err(failed)?;
                for file in python::files() {
                    writer.write_python(file.name(), &file.text).map_err(failed)?;
                }
                none.insert(writer)
            }
        };
        let mut trial = Cow::Borrowed(trial);
        let offered = self.queue.ahead()[0].offered_by_second(trial.measured_s);
        if !offered.is_empty() {
            trial.to_mut().offered_per_s = offered;
        }
        writer.add(&trial).map_err(failed)?;
        hosts::write(writer.dir(), &trial.id, used).map_err(failed)?;
        let planned = self.queue.ahead()[0].clone();
        self.findings.note_kept(&trial.id, &planned);
        self.queue.follow(&self.info, &trial);
        let taken = std::mem::replace(&mut self.since, Instant::now()).elapsed();
        // Other simulated trials are watched while they run.
        if planned.backend != Backend::Simulation || self.context.plan.spec.searches_rate() {
            self.ran.0.push(planned);
            self.ran.1 += taken;
            self.forecast();
        }
        Ok(())
    }

    fn skip(&mut self, why: Error) -> Result<(), Error> {
        if self.writer.is_none() && self.ahead().len() == 1 {
            return Err(why);
        }
        let Job { title, planned, .. } = self.job(0);
        self.context.progress.say(&format!("{title}: skipped: {why}"));
        self.info.skipped.insert(store_name(&planned), why.to_string());
        self.queue.skip();
        Ok(())
    }

    fn rules_out(&self, planned: &Planned) -> bool {
        self.findings.rule_out(planned)
    }

    fn discard(&mut self, breaches: &[Breach]) -> Result<(), Error> {
        let Job { title, planned, .. } = self.job(0);
        for clause in self.findings.note_breaches(&planned, breaches) {
            self.context.progress.say(&format!("{title}: ruled out: {clause}"));
        }
        self.queue.skip();
        if breaches.is_empty() { Ok(()) } else { self.write_findings() }
    }

    fn writer(&mut self) -> Option<&mut RunWriter> {
        self.writer.as_mut()
    }
}
