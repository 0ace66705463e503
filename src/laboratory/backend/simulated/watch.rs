//! Tells how far simulated trials are, and when they will end at the speed that they have.

use crate::backend::Context;
use crate::backend::hosts::Host;
use crate::common::progress::{Progress, about};
use crate::common::status::Status;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::Backend;
use quorate_measurement::simulation::{Cost, Done};
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

const TICK: Duration = Duration::from_millis(250);
/// A speed that was measured for less time corrects no estimate.
const LEAST_S: f64 = 3.0;

pub struct Watch<'a> {
    /// Of each trial.
    pub done: Vec<Done>,
    ids: Vec<&'a str>,
    events: Vec<f64>,
    /// How long the run takes after these trials. None: nobody knows.
    later: Option<Duration>,
    progress: &'a Progress,
    status: Status,
}

impl<'a> Watch<'a> {
    pub fn new(
        Context { plan, progress, .. }: Context<'a>,
        trials: &'a [(String, &Planned)],
        later: Option<Duration>,
    ) -> Watch<'a> {
        let phases = plan.spec.phases_on(Backend::Simulation);
        Watch {
            done: trials.iter().map(|_| Done::default()).collect(),
            ids: trials.iter().map(|it| it.0.as_str()).collect(),
            events: trials.iter().map(|it| Cost::of(it.1, phases).events()).collect(),
            later,
            progress,
            status: Status::new(plan.spec.status_s),
        }
    }

    /// Reports while `work` runs the trials: here, or on these hosts.
    pub fn during<T>(&self, hosts: &[Arc<Host>], work: impl FnOnce() -> T) -> T {
        std::thread::scope(|scope| {
            let (_working, ended) = channel::<()>();
            scope.spawn(move || {
                let (began, mut status) = (Instant::now(), self.status);
                let mut forecast = Forecast::new(&self.events);
                while ended.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
                    hosts.iter().for_each(|it| self.ask(it));
                    self.tell(&mut forecast, &mut status, began.elapsed().as_secs_f64());
                }
            });
            work()
        })
    }

    fn ask(&self, host: &Host) {
        // Whoever waits for a trial of a lost host says so.
        let shares = host.simulated_shares().unwrap_or_default();
        for (id, done) in self.ids.iter().zip(&self.done) {
            done.set(shares.get(*id).copied().unwrap_or(0.0));
        }
    }

    fn tell(&self, forecast: &mut Forecast, status: &mut Status, now_s: f64) {
        let shares = Vec::from_iter(self.done.iter().map(Done::get));
        let (share, left) = forecast.at(now_s, &shares);
        let left = left.zip(self.later).map(|(left, later)| left.saturating_add(later));
        left.filter(|_| now_s >= LEAST_S).into_iter().for_each(|it| self.progress.ends_in(it));
        let ended = shares.iter().filter(|it| **it >= 1.0).count();
        let trials = format!("{ended} of {} trials ended", shares.len());
        if status.is_due(now_s) {
            let left = left.map(|it| format!(", {} left", about(it))).unwrap_or_default();
            let line = format!("{:.1} % simulated, {trials}{left}", 100.0 * share);
            self.progress.say(&status.of(now_s, &line));
        }
        self.progress.at(share, || trials);
    }
}

/// Extrapolates the speed so far.
struct Forecast<'a> {
    events: &'a [f64],
    /// For each trial, the last time at which it had not begun.
    began_s: Vec<f64>,
}

impl Forecast<'_> {
    fn new(events: &[f64]) -> Forecast<'_> {
        Forecast { events, began_s: vec![0.0; events.len()] }
    }

    /// The share of all work that is done, and the time that is left, once something is done.
    fn at(&mut self, now_s: f64, shares: &[f64]) -> (f64, Option<Duration>) {
        let done: f64 = shares.iter().zip(self.events).map(|(share, all)| share * all).sum();
        let share = done / self.events.iter().sum::<f64>();
        let left_s = |share: f64, taken_s: f64| taken_s * (1.0 - share) / share;
        let mut most_s = left_s(share, now_s);
        // A trial has one core, and so may outlast all others.
        for (own, began_s) in shares.iter().zip(&mut self.began_s) {
            if *own == 0.0 {
                *began_s = now_s;
            } else if now_s - *began_s >= LEAST_S {
                most_s = most_s.max(left_s(*own, now_s - *began_s));
            }
        }
        (share, Duration::try_from_secs_f64(most_s).ok())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_from_the_work_that_is_done_and_from_the_longest_trial() {
        let left = |seconds| Some(Duration::from_secs(seconds));
        let mut forecast = Forecast::new(&[1.0, 1.0, 6.0]);
        assert_eq!(forecast.at(0.0, &[0.0; 3]), (0.0, None));
        assert_eq!(forecast.at(10.0, &[1.0, 1.0, 0.0]), (0.25, left(30)));
        // One of two cores is idle from now on.
        assert_eq!(forecast.at(40.0, &[1.0, 1.0, 0.5]), (0.625, left(30)));
    }
}
