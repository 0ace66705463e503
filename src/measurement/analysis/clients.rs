//! The metrics of clients that retry, think, read several keys at once, or come in groups.

use crate::generator::groups::{Counts, FanOut, GroupResult};
use quorate_checks::latencies::add;
use quorate_experiment::plan::group_metrics::OfGroup;
use quorate_experiment::settings::spec::Load;
use quorate_report::metric::percentile_with_failures;
use quorate_report::metric::recorded::{
    ATTEMPTS_PER_OPERATION, ATTEMPTS_PER_S, TAIL_READS_SHARE, THINKING_SHARE, TIMED_OUT_SHARE,
};
use quorate_report::record::{Latencies, Measure, Mode, OperationResult, Trial, Value, latencies};
use quorate_workloads::Kind;

/// Adds them to a trial. `groups` is empty if its clients do none of this.
pub fn add_to(trial: &mut Trial, settings: &Load, groups: &[GroupResult]) {
    let sum = |of: fn(&Counts) -> u64| groups.iter().map(|it| of(&it.counts)).sum::<u64>();
    let (attempts, measured_s) = (sum(|it| it.attempts), trial.measured_s);
    if attempts == 0 || measured_s <= 0.0 {
        return;
    }
    let mut all = vec![ATTEMPTS_PER_S.of(attempts as f64 / measured_s, attempts)];
    all.extend(ATTEMPTS_PER_OPERATION.ratio(attempts as f64, sum(|it| it.first_attempts)));
    all.extend(TIMED_OUT_SHARE.ratio(sum(|it| it.timed_out) as f64, attempts));
    all.retain(|_| settings.counts_attempts());
    if let (Mode::Closed { outstanding }, ns @ 1..) = (trial.cell.mode, sum(|it| it.thinking_ns)) {
        all.extend(THINKING_SHARE.ratio(ns as f64 / 1e9 / measured_s, outstanding.into()));
    }
    // The formula does not hold for a mix of groups.
    if let [only] = Vec::from_iter(groups.iter().filter_map(|it| it.counts.fan_out.as_ref()))[..] {
        all.extend(tail_reads(only));
    }
    trial.measures.extend(all);
    if settings.counts_attempts() {
        trial.attempts_per_s = attempts_per_s(groups, measured_s);
    }
    for (name, group) in groups.iter().filter_map(|it| Some((it.name.as_ref()?, it))) {
        let value = |it: OfGroup| Some((it.name(name), of(group, it, measured_s)?));
        let is_telling = |it: &OfGroup| {
            settings.counts_attempts() || !matches!(it, OfGroup::AttemptsPerOperation)
        };
        trial.values.extend(OfGroup::all().filter(is_telling).filter_map(value));
    }
}

fn attempts_per_s(groups: &[GroupResult], measured_s: f64) -> Vec<f64> {
    let rate = |second: usize| {
        let each = groups.iter().filter_map(|it| it.counts.attempts_by_second.get(second));
        each.sum::<u64>() as f64 / (measured_s - second as f64).min(1.0)
    };
    (0..measured_s.ceil() as usize).map(rate).collect()
}

/// How many reads have waited for one of the slowest hundredth of keys.
fn tail_reads(FanOut { keys, reads }: &FanOut) -> Option<Measure> {
    let limit_us = keys.value_at_quantile(0.99);
    let slower = |all: &Latencies| (all.len() - all.count_between(0, limit_us)) as f64;
    let measure = TAIL_READS_SHARE.ratio(slower(reads), reads.len())?;
    let (p, n) = (slower(keys) / keys.len() as f64, (keys.len() / reads.len()) as i32);
    let source = "1 − (1 − p)^n, if the n keys are slow independently, each with probability p";
    Some(measure.expecting(1.0 - (1.0 - p).powi(n), source))
}

fn of(group: &GroupResult, metric: OfGroup, measured_s: f64) -> Option<Value> {
    let ratio =
        |part: u64, whole: u64| (whole > 0).then(|| Value::Number(part as f64 / whole as f64));
    let lost = |it: &OperationResult| it.outcomes.failed + it.outcomes.unknown;
    let GroupResult { counts, operations, served, .. } = group;
    match metric {
        OfGroup::Rate => Some(Value::Number(*served as f64 / measured_s)),
        OfGroup::AttemptsPerOperation => ratio(counts.attempts, counts.first_attempts),
        OfGroup::Failed => {
            let lost: u64 = operations.iter().map(lost).sum();
            let done: u64 = operations.iter().map(|it| it.outcomes.acknowledged).sum();
            ratio(lost, lost + done)
        }
        OfGroup::Latency { writes, percentile } => {
            let reads = [Kind::Read.name(), Kind::Scan.name()];
            let own = operations.iter().filter(|it| reads.contains(&it.kind.as_str()) != writes);
            let mut all = latencies();
            own.clone().try_for_each(|it| add(&mut all, &it.response)).ok()?;
            Some(percentile_with_failures(&all, own.map(lost).sum(), percentile))
        }
    }
}
