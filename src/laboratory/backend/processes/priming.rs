//! Rehearses the trials of a new cluster until the cost of an operation is steady.
//!
//! Each round offers their workloads at two loads. The heavy one makes the servers' code hot. But
//! it starves a JIT compiler and compactions of processor time, so that a cold server looks steady.
//! The light one lets them work. A busy compiler also has a steady cost, so it must have finished.

use super::Processes;
use super::generators::Generators;
use super::trial::RealTrial;
use crate::backend::machine::resources::cpu_and_jit_s;
use crate::common::progress::length;
use crate::common::status::Status;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::seeds::mix;
use quorate_experiment::plan::carts::Carts;
use quorate_experiment::plan::reuse::{can_follow, needs_reload};
use quorate_experiment::plan::{Planned, operations};
use quorate_experiment::settings::spec::{LoadMode, Phases};
use quorate_measurement::generator::preparation::Step;
use quorate_measurement::phases::Testbed;
use quorate_report::metric::recorded::{PRIMING_S, UNSTEADY};
use quorate_report::record::Mode;
use quorate_workloads::Proportions;
use std::time::{Duration, Instant};

/// The length of a round, unless the limit is too short for twice the fewest rounds.
const ROUND_S: f64 = 9.0;
/// The part of a round that has the light load.
const LIGHT_SHARE: f64 = 2.0 / 3.0;
/// Requests in flight of the heavy load, if no trial has a closed loop.
const HEAVY: u32 = 64;
/// The fewest rounds on each side of a comparison.
const WINDOW: usize = 3;
/// A steady cost changes by at most this share.
const TOLERANCE: f64 = 0.1;
/// The compiler of a warm JVM takes at most this share of its CPU time.
const WARM_JIT_SHARE: f64 = 0.05;

#[derive(Clone, Copy)]
struct Cost {
    /// The servers' CPU time per operation, or the elapsed time if their processes cannot be
    /// measured. Not finite if no operation succeeded.
    us: f64,
    jit_share: f64,
}

/// Of a round, at the light and the heavy load.
type Costs = [Cost; 2];

impl Processes<'_> {
    /// Primes the cluster that was started for the first of these trials.
    pub(super) fn prime(&mut self, trials: &[Planned]) -> Result<(), Error> {
        let limit_s = self.context.plan.spec.prime_s;
        let ahead = trials.chunk_by(|one, next| can_follow(self.context.plan, one, next)).next();
        let (loads, heavy) = rehearsals(ahead.unwrap_or_default());
        if limit_s == 0.0 || loads.is_empty() || self.running.is_none() {
            return Ok(());
        }
        self.context.progress.step(&format!("priming for up to {}", seconds(limit_s)));
        let round_s = ROUND_S.min(limit_s / (4 * WINDOW) as f64);
        let (began, mut rounds) = (Instant::now(), Vec::new());
        let mut status = Status::new(self.context.plan.spec.status_s);
        while !is_steady(&rounds) && began.elapsed().as_secs_f64() + round_s <= limit_s {
            let seed = mix(self.context.plan.spec.seed, !(rounds.len() as u64));
            let high = self.rehearse(&loads, heavy, round_s * (1.0 - LIGHT_SHARE), seed)?;
            let low = self.rehearse(&loads, 1, round_s * LIGHT_SHARE, !seed)?;
            rounds.push([low, high]);
            let now_s = began.elapsed().as_secs_f64();
            let line = describe([low, high], heavy);
            if status.is_due(now_s) {
                self.context.progress.say(&status.of(now_s, &line));
            }
            self.context.progress.at(now_s / limit_s, || line);
        }
        self.conclude_priming(began.elapsed().as_secs_f64(), &rounds);

        let has_written = loads.iter().any(|it| it.workload.share(writes) > 0.0);
        match has_written && needs_reload(&trials[0]) {
            true => self.prepare(&trials[0], &Step::Load),
            false => Ok(()),
        }
    }

    fn conclude_priming(&mut self, took_s: f64, rounds: &[Costs]) {
        let (is_steady, count, took) = (is_steady(rounds), rounds.len() as u64, seconds(took_s));
        self.context.progress.say(&match is_steady {
            true => format!("the cost of an operation is steady after {took}"),
            false => format!(
                "warning: the cost of an operation is not steady after {took}; raise `prime_s`"
            ),
        });
        if let Some(running) = &mut self.running {
            let unsteady = f64::from(u8::from(!is_steady));
            running.primed = vec![PRIMING_S.of(took_s.round(), count), UNSTEADY.of(unsteady, 1)];
        }
    }

    /// Offers each load in turn, for `length_s` in all.
    fn rehearse(
        &mut self,
        loads: &[Planned],
        outstanding: u32,
        length_s: f64,
        seed: u64,
    ) -> Result<Cost, Error> {
        let running = self.running.as_mut().expect("priming follows the start of its cluster");
        let (before, began, mut acknowledged) = (running.cluster.usage(), Instant::now(), 0);
        let measure_s = length_s / loads.len() as f64;
        for load in loads {
            let mut planned = Planned { seed, ..load.clone() };
            planned.cell.mode = Mode::Closed { outstanding };
            planned.load.outstanding = Some(outstanding);
            let mut trial = RealTrial {
                cluster: &mut running.cluster,
                planned: &planned,
                phases: Phases { settle_s: 0.0, warm_up_s: 0.0, measure_s },
                faults: &[],
                progress: self.context.progress,
                interrupt: self.context.interrupt,
                loads: false,
                status: Status::new(Some(0.0)),
                hosts: Vec::new(),
            };
            let generators = Generators::start(&trial, &[])?;
            trial.idle(Duration::from_secs_f64(measure_s))?;
            let served = generators.finish()?.0.result.operations;
            acknowledged += served.iter().map(|it| it.outcomes.acknowledged).sum::<u64>();
        }
        let [cpu_s, jit_s] = cpu_and_jit_s(&before, &running.cluster.usage());
        let spent_s = if cpu_s > 0.0 { cpu_s } else { began.elapsed().as_secs_f64() };
        Ok(Cost { us: spent_s * 1e6 / acknowledged as f64, jit_share: jit_s / spent_s })
    }
}

fn describe([light, heavy]: Costs, outstanding: u32) -> String {
    let percent = 100.0 * light.jit_share;
    let jit = if percent > 0.0 { format!(" ({percent:.0} % JIT)") } else { String::new() };
    let (low, high) = (light.us, heavy.us);
    format!("{low:.0} µs per operation with 1 in flight{jit}, {high:.0} with {outstanding}")
}

fn seconds(seconds: f64) -> String {
    length(Duration::from_secs_f64(seconds))
}

fn writes(it: &Proportions) -> f64 {
    it.update + it.read_modify_write
}

/// One rehearsal for each kind of traffic in these trials, and the heavy load's requests in flight.
fn rehearsals(trials: &[Planned]) -> (Vec<Planned>, u32) {
    let (mut all, mut heavy) = (Vec::<Planned>::new(), None);
    for trial in trials.iter().filter(|it| it.cell.mode != Mode::Idle) {
        if let Mode::Closed { outstanding } = trial.cell.mode {
            heavy = heavy.max(Some(outstanding));
        }
        let new = rehearsal(trial);
        let is_same = |it: &Planned| {
            (&it.workload, &it.load, &it.cluster) == (&new.workload, &new.load, &new.cluster)
        };
        if !all.iter().any(is_same) {
            all.push(new);
        }
    }
    (all, heavy.unwrap_or(HEAVY))
}

/// The traffic of a trial as an endless closed loop that keeps the number and the size of the
/// records. Inserts and deletes become updates, and writes that would accumulate become reads.
fn rehearsal(trial: &Planned) -> Planned {
    let only_reads = trial.cluster.strategies.conflict.build().keeps_concurrent()
        || trial.counts()
        || Carts::of(trial).is_some()
        || trial.workload.update_bytes() < trial.workload.record_bytes()
        || trial.workload.trace.is_some();
    let mut it = trial.clone();
    let (workload, load) = (&mut it.workload, &mut it.load);
    (workload.later, workload.ttl_s, workload.client, workload.trace) = Default::default();
    // It differs between loads, and matters only to inserts.
    workload.operation_count = 1;
    let shares = &mut workload.proportions;
    shares.update = (shares.update + shares.insert + shares.delete).min(1.0);
    (shares.insert, shares.delete) = (0.0, 0.0);
    if only_reads {
        shares.read = (shares.read + writes(shares)).min(1.0);
        (shares.update, shares.read_modify_write) = (0.0, 0.0);
    }
    (load.rate, load.outstanding, load.shape) = Default::default();
    load.mode = LoadMode::Closed;
    it.load = it.load.without_habits();
    (it.faults, it.measure) = Default::default();
    it.records = it.records.max(1);
    it.cell.labels.remove(operations::AXIS);
    it
}

/// Whether both costs have the same median in the last quarter of the rounds as in the quarter
/// before, and no compiler is busy. The longer a server has needed, the slower a drift is noticed.
fn is_steady(rounds: &[Costs]) -> bool {
    let window = WINDOW.max(rounds.len() / 4);
    let Some(from) = rounds.len().checked_sub(2 * window) else { return false };
    let (earlier, later) = rounds[from..].split_at(window);
    (0..2).all(|load| {
        let median = |rounds: &[Costs], of: fn(Cost) -> f64| {
            let mut all = Vec::from_iter(rounds.iter().map(|it| of(it[load])));
            all.sort_by(f64::total_cmp);
            f64::midpoint(all[(window - 1) / 2], all[window / 2])
        };
        (median(later, |it| it.us) / median(earlier, |it| it.us) - 1.0).abs() <= TOLERANCE
            && median(later, |it| it.jit_share) <= WARM_JIT_SHARE
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_experiment::settings::parse::Source;

    /// After how many rounds a server with these costs is steady.
    fn rounds_needed(costs: impl Fn(f64) -> [f64; 2]) -> Option<usize> {
        let round = |at: u8| costs(at.into()).map(|us| Cost { us, jit_share: 0.0 });
        let all = Vec::from_iter((0..100).map(round));
        (0..=all.len()).find(|count| is_steady(&all[..*count]))
    }

    #[test]
    fn priming_lasts_while_either_cost_drifts() {
        assert_eq!(rounds_needed(|_| [90.0, 20.0]), Some(6));
        assert_eq!(rounds_needed(|at| [if at == 4.0 { 900.0 } else { 90.0 }, 20.0]), Some(6));
        let warming = |at: f64| 90.0 * 1.05_f64.powf((40.0 - at).max(0.0));
        assert!(rounds_needed(|at| [warming(at), 20.0]).unwrap() > 45);
        assert!(rounds_needed(|at| [90.0, warming(at)]).unwrap() > 45);
        assert_eq!(rounds_needed(|at| [90.0, 1.05_f64.powf(at)]), None);
        assert_eq!(rounds_needed(|_| [90.0, f64::INFINITY]), None);
    }

    #[test]
    fn a_busy_compiler_is_not_steady_whatever_the_cost() {
        let round = |jit_share| [jit_share, 0.01].map(|jit_share| Cost { us: 90.0, jit_share });
        assert!(!is_steady(&[round(0.5); 6]));
        assert!(is_steady(&[round(0.02); 6]));
    }

    #[test]
    fn a_primed_cluster_serves_all_its_repeats() {
        for (prime_s, nodes) in [(0, [3, 4, 3, 4]), (9, [3, 3, 4, 4])] {
            let text = format!(
                "{{name: x, question: y, load: {{rate: 9}}, prime_s: {prime_s}, repeats: 2, \
                 order: listed, cluster: {{fresh: when_needed}}, matrix: {{nodes: [3, 4]}}}}"
            );
            let source = Source { file: "x.yaml".to_string(), text };
            let plan = quorate_experiment::plan::of_file(&source);
            assert_eq!(Vec::from_iter(plan.trials.iter().map(|it| it.cluster.nodes)), nodes);
        }
    }

    fn rehearsed(yaml: &str) -> (Vec<[f64; 4]>, u32) {
        let text = format!("{{name: x, question: y, {yaml}}}");
        let source = Source { file: "x.yaml".to_string(), text };
        let plan = quorate_experiment::plan::of_file(&source);
        let (all, heavy) = rehearsals(&plan.trials);
        let shares = all.iter().map(|it| it.workload.proportions);
        (shares.map(|it| [it.read, it.update, it.scan, it.insert + it.delete]).collect(), heavy)
    }

    #[test]
    fn each_workload_is_rehearsed_once_and_keeps_the_records() {
        let axes = "matrix: {workload: [a, e], load: [rate: 9, {mode: closed, outstanding: 8}]}";
        assert_eq!(rehearsed(axes), (vec![[0.5, 0.5, 0.0, 0.0], [0.0, 0.05, 0.95, 0.0]], 8));
        let siblings = "workload: a, load: {rate: 9}, \
                        cluster: {strategies: {conflict: vector_clock}}";
        assert_eq!(rehearsed(siblings), (vec![[1.0, 0.0, 0.0, 0.0]], HEAVY));
    }
}
