//! The backend of simulated trials: it runs neighbouring ones in parallel, here or on the hosts.

mod watch;

use self::watch::Watch;
use super::hosts::agent::transfer::PackedPlan;
use super::hosts::{Host, interpreters};
use super::{Backend, Context, Work, estimate};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::python;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec;
use quorate_measurement::simulation;
use quorate_measurement::simulation::{Bench, Ending};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

pub struct Simulated<'a> {
    context: Context<'a>,
    has_begun: bool,
}

impl Backend for Simulated<'_> {
    fn takes(&self, planned: &Planned) -> bool {
        planned.backend == spec::Backend::Simulation
    }

    fn run(&mut self, work: &mut dyn Work) -> Result<(), Error> {
        let count = work.ahead().iter().take_while(|it| self.takes(it)).count();
        let jobs = Vec::from_iter((0..count).map(|place| work.job(place)));
        let trials = Vec::from_iter(jobs.iter().map(|it| (it.id.clone(), &it.planned)));
        match std::mem::replace(&mut self.has_begun, true) {
            true => self.context.progress.step_again("simulating"),
            false => self.context.progress.step("simulating"),
        }
        let are_out = Vec::from_iter(trials.iter().map(|it| AtomicBool::new(work.rules_out(it.1))));
        let is_out = |place: usize| are_out[place].load(Relaxed);
        let plan = self.context.plan;
        let later =
            (!plan.spec.searches_rate()).then(|| estimate::of(plan, &work.ahead()[count..]));
        let watch = Watch::new(self.context, &trials, later);
        let has_all = self.simulate(&trials, &watch, &is_out, |place, ending| match ending {
            _ if is_out(place) => work.discard(&[]),
            Ok(trial) => {
                self.context.show(&jobs[place].title, &trial);
                work.keep(&trial, &[])
            }
            Err(breaches) => {
                work.discard(&breaches)?;
                let each = are_out.iter().zip(&trials);
                each.for_each(|(is_out, it)| is_out.store(work.rules_out(it.1), Relaxed));
                Ok(())
            }
        })?;
        if has_all { Ok(()) } else { Err(Error::Interrupted) }
    }

    fn needs_quiet(&self) -> bool {
        false
    }
}

impl<'a> Simulated<'a> {
    pub fn new(context: Context<'a>) -> Self {
        Simulated { context, has_begun: false }
    }

    /// Like [`simulation::run`], on the hosts if there are any, or in several interpreters.
    fn simulate(
        &self,
        trials: &[(String, &Planned)],
        watch: &Watch,
        is_out: &(dyn Fn(usize) -> bool + Sync),
        mut keep: impl FnMut(usize, Ending) -> Result<(), Error>,
    ) -> Result<bool, Error> {
        let Context { plan, fleet, progress, interrupt, scratch, .. } = self.context;
        let phases = plan.spec.phases_on(spec::Backend::Simulation);
        let in_python = trials.iter().filter(|it| !it.1.outside_strategies().is_empty()).count();
        let count = rayon::current_num_threads().min(trials.len());
        let (fleet, room): (_, fn(u32) -> u32) = if fleet.is_remote() {
            (&**fleet, |cores| cores)
        } else if !python::files().is_empty() && in_python.min(count) > 1 {
            (&interpreters::start(count, scratch, interrupt)?, |_| 1)
        } else {
            let bench = Bench { phases, interrupt };
            return watch
                .during(&[], || simulation::run(&bench, trials, &watch.done, is_out, keep));
        };
        let simulate = |host: &Host, place: usize| {
            let (id, planned) = &trials[place];
            let ending = match is_out(place) {
                true => Some(Err(Vec::new())),
                false => host.simulate(id.clone(), PackedPlan::new(planned), phases)?,
            };
            watch.done[place].set(1.0);
            Ok(ending.map(|it| it.map(|trial| trial.unpack())))
        };
        let keep =
            |place, it: Option<Ending>| it.map_or(Ok(false), |it| keep(place, it).map(|()| true));
        let warn = |it: &str| progress.say(it);
        let spread = || fleet.spread(trials.len(), room, (interrupt, &warn), simulate, keep);
        watch.during(&fleet.hosts, spread)
    }
}
