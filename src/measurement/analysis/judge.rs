//! What the judges say of a trial's history: which promises were kept, how stale reads were, and
//! what became of the writes.

mod carts;
mod guarantees;
mod hidden;

use self::hidden::hidden;
use super::prediction;
use super::prediction::Delays;
use crate::generator::LoadResult;
use crate::generator::history::loaded;
use crate::injection::window::Window;
use quorate_checks::ledger::{Fate, ledger};
use quorate_checks::staleness::{Reads, Stale};
use quorate_checks::{
    Action, CHECKS, History, LOADER, Names, Operation, Outcome, Settings, staleness, visibility,
};
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::carts::Carts;
use quorate_experiment::plan::validate::has_kind;
use quorate_experiment::settings::offer::has_linearizable;
use quorate_experiment::settings::spec::MeasureKind;
use quorate_report::metric::recorded::{
    DIVERGED_KEYS, LOST_UPDATES, LOST_UPDATES_SHARE, LOST_WRITES, PROMISES, STALE_READ_AGE_MS,
    STALE_READ_VERSIONS, STALE_READS_SHARE,
};
use quorate_report::record::{Example, Judged, Ledger, Measure, Violation, Visibility};
use quorate_report::store::history::pack;
use quorate_workloads::Kind;
use rayon::iter::ParallelIterator;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// What the judges found in a history.
#[derive(Debug, Default)]
pub struct Judgement {
    pub measures: Vec<Measure>,
    pub violations: Vec<Violation>,
    pub visibility: Vec<Visibility>,
    pub judged: Judged,
    pub broken: Broken,
}

/// When promises were broken, in seconds since the measured phase began. None: not judged.
#[derive(Debug, Default)]
pub struct Broken {
    /// The beginnings of stale reads.
    pub stale_reads_s: Option<Vec<f64>>,
    /// The acknowledgements of writes that are missing at the end.
    pub lost_writes_s: Option<Vec<f64>>,
}

/// Judges what `planned.measure` names, and moves the history out of `measured`. `delays`: those of
/// the messages of this trial, for the prediction.
pub fn judge(
    planned: &Planned,
    measured: &mut LoadResult,
    delays: &Delays,
    faults: &[Window],
) -> Judgement {
    let mut judgement = match Carts::of(planned) {
        Some(_) => carts::judge(planned, measured),
        None => judge_values(planned, measured, delays, faults),
    };
    judgement.judged.contradicted = guarantees::contradicted(planned, &judgement);
    judgement.judged.seconds = std::mem::take(&mut measured.seconds);
    judgement
}

fn judge_values(
    planned: &Planned,
    measured: &mut LoadResult,
    delays: &Delays,
    faults: &[Window],
) -> Judgement {
    let kept = std::mem::take(&mut measured.history);
    let last_reads = std::mem::take(&mut measured.last_reads);
    let operations = kept.operations;
    // Loading, the warm-up and the last reads alone keep every promise.
    let mut of_phase = operations.iter().filter(|it| it.invoked_us >= measured.phase_us.start);
    let has_served = of_phase.any(|it| it.outcome == Outcome::Done);
    let work = work(&operations, planned.cell.mode.is_closed());
    let timely = Some(std::mem::take(&mut measured.timely_reads)).filter(|it| !it.is_empty());
    let mut timely = timely.and_then(|reads| whole(planned, operations.clone(), reads));
    let has_last = !last_reads.is_empty();
    let mut judgement = Judgement::default();
    let Some(last) = whole(planned, operations, last_reads) else { return judgement };
    // Where no write seems lost, one history shows all.
    let complete = timely.take_if(|it| !(may_have_lost(it) || has_last && may_have_lost(&last)));
    let (has_end, history) = (has_last || complete.is_some(), complete.unwrap_or(last));
    judgement.judged.quorums_intersect = planned.quorums_intersect();
    let is_absent = |kind: &&str| {
        has_kind(&planned.workload, &planned.load, kind)
            && measured.operations.iter().all(|it| it.kind != *kind)
    };
    judgement.judged.absent =
        Kind::ALL.map(Kind::name).into_iter().filter(is_absent).map(String::from).collect();
    if planned.measure.iter().any(|kind| kind.needs_history()) && kept.share < 1.0 {
        judgement.judged.share = Some(kept.share);
    }
    let mut stale_us = BTreeSet::new();
    if planned.measure.iter().any(|kind| kind.judges_reads()) {
        let reads = staleness::measure(&history, measured.phase_us.clone());
        stale_us.extend(reads.stale.iter().map(|read| read.at_us));
        judgement.measures.extend(stale_reads(&reads));
        let early = || stale_share(&history, 0..measured.phase_us.start);
        judgement.judged.stale_in_warm_up = reads.stale.is_empty().then(early).flatten();
        let chances = history.keys().map(|it| reads_after_writes(it, &measured.phase_us));
        judgement.judged.reads_after_writes = Some(chances.sum());
        let hidden = || hidden(planned, &history, &reads, faults, measured.phase_us.start);
        judgement.judged.hidden = has_end.then(hidden).flatten();
        let times = reads.stale.iter().map(|read| seconds(read.at_us, measured.phase_us.start));
        judgement.broken.stale_reads_s = (!judgement.measures.is_empty()).then(|| times.collect());
    }
    if planned.measure.contains(&MeasureKind::Prediction) {
        let reads = visibility::measure(&history, measured.phase_us.clone());
        let compared = prediction::compare(planned, &reads, &measured.operations, delays);
        judgement.measures.extend(compared.measures);
        judgement.visibility = compared.curve;
    }
    if planned.measure.contains(&MeasureKind::Promises) {
        let began_us = measured.phase_us.start;
        judgement.add_promises(&history, timely.as_ref(), has_end, began_us);
        // Reads by Paxos or of all replicas agree, whatever each copy holds.
        if has_linearizable(&planned.cluster.replication, &planned.workload.key_prefix)
            || !planned.target.build().shows_copies()
        {
            judgement.measures.retain(|it| it.name != DIVERGED_KEYS.name || it.value > 0.0);
        }
        let chances =
            history.keys().map(|it| concurrent_updates(it, &measured.phase_us, &stale_us));
        judgement.judged.concurrent_updates = Some(chances.sum());
        judgement.judged.operations = Some(work);
        judgement.judged.dead_at_once = hidden::dead_at_once(planned, faults);
        judgement.measures.retain(|it| has_served || it.value > 0.0);
        // Writing to memory cannot fail.
        judgement.judged.history = pack(history.operations()).unwrap_or_default();
    }
    judgement
}

fn may_have_lost(history: &History) -> bool {
    let writes = ledger(history).writes;
    [Fate::Lost, Fate::Undecided].iter().any(|fate| writes.get(fate) > Some(&0))
}

/// None only if an operation ends before it begins, which the load's own clock rules out.
fn whole(
    planned: &Planned,
    mut operations: Vec<Operation>,
    end: Vec<Operation>,
) -> Option<History> {
    operations.extend(end);
    operations.extend(loaded(&operations, planned.records, planned.has_counters()));
    let mut history = History::new(operations).ok()?;
    history.keeps_siblings |= planned.keeps_siblings();
    Some(history)
}

/// How many operations could break a promise. A read-modify-write is one.
fn work(operations: &[Operation], is_closed: bool) -> u64 {
    let whole =
        operations.iter().filter(|it| !it.is_update && !matches!(it.action, Action::Sibling(_)));
    whole.filter(|it| !is_closed || it.outcome == Outcome::Done).count() as u64
}

impl Judgement {
    fn add_promises(
        &mut self,
        history: &History,
        timely: Option<&History>,
        has_end: bool,
        began_us: u64,
    ) {
        let since_began = |at_us: u64| format!("{:.3} ms", seconds(at_us, began_us) * 1e3);
        let names = Names { value: &|value| value.to_string(), time: &since_began };
        for (promise, quantity) in PROMISES {
            let Some(check) = CHECKS.iter().find(|check| check.name == *promise) else { continue };
            let timely = timely.filter(|_| *quantity == DIVERGED_KEYS);
            if check.is_of_end && !has_end && timely.is_none() {
                continue;
            }
            let found = check.judge(timely.unwrap_or(history), &Settings::default());
            // A promise is kept only if it was put to the test, and all cases were decided.
            let may_hide = *quantity == LOST_WRITES && self.judged.hidden.is_some();
            if found.broken > 0 || (found.kept > 0 && found.undecided == 0 && !may_hide) {
                let judged = found.kept + found.broken;
                self.measures.push(quantity.of(found.broken as f64, judged));
                if *quantity == LOST_UPDATES {
                    self.measures.extend(LOST_UPDATES_SHARE.ratio(found.broken as f64, judged));
                }
            }
            self.violations.extend(found.example.map(|example| Violation {
                promise: check.name.to_string(),
                reason: example.reason.to_string(),
                timeline: example.timeline(&names),
            }));
        }
        if has_end {
            let found = ledger(history);
            let [writes, loaded] = [&found.writes, &found.loaded]
                .map(|it| it.iter().map(|(fate, count)| (fate.to_string(), *count)).collect());
            let examples = found.examples.iter().map(|(fate, example)| Example {
                fate: fate.to_string(),
                timeline: example.timeline(&names),
            });
            let lost = found.lost_us.iter().map(|at_us| seconds(*at_us, began_us));
            // Of a counter nobody knows which increments were lost.
            let all = found.writes.get(&Fate::Lost).copied().unwrap_or(0);
            let is_undecided = found.writes.get(&Fate::Undecided).is_some_and(|it| *it > 0);
            let is_open = all == 0 && (is_undecided || self.judged.hidden.is_some());
            let is_known = lost.len() as u64 == all && !is_open;
            self.broken.lost_writes_s = is_known.then(|| lost.collect());
            let loaded = (found.lost_us.len() as u64 == all).then_some(loaded);
            self.judged.ledger = Some(Ledger { writes, loaded, examples: examples.collect() });
        }
    }
}

/// How many measured reads of a key began after a client's write of it was acknowledged.
fn reads_after_writes(of_key: &[Operation], phase_us: &Range<u64>) -> u64 {
    let done = || of_key.iter().filter(|it| it.outcome == Outcome::Done && it.client != LOADER);
    let first_us = done().filter(|it| it.writes()).map(|it| it.ended_us).min().unwrap_or(u64::MAX);
    let reads = done().filter(|it| matches!(it.action, Action::Read(_)));
    reads.filter(|it| it.invoked_us > first_us && phase_us.contains(&it.invoked_us)).count() as u64
}

/// How many measured updates of a key began to read before an earlier one was acknowledged, or at
/// one of the times of stale reads. Refused ones count: that is how a store keeps them from being
/// lost.
fn concurrent_updates(
    of_key: &[Operation],
    phase_us: &Range<u64>,
    stale_us: &BTreeSet<u64>,
) -> u64 {
    let (mut read_us, mut ended_us, mut count) = (BTreeMap::new(), 0, 0);
    for it in of_key {
        if matches!(it.action, Action::Read(_)) {
            read_us.insert(it.client, it.invoked_us);
        } else if it.client == LOADER || !phase_us.contains(&it.invoked_us) {
            continue;
        } else if it.accumulates() {
            // Any increment can be lost.
            count += 1;
        } else if it.is_update {
            let has_missed = |at_us: &u64| *at_us < ended_us || stale_us.contains(at_us);
            count += u64::from(read_us.get(&it.client).is_some_and(has_missed));
            ended_us = ended_us.max(if it.outcome == Outcome::Done { it.ended_us } else { 0 });
        }
    }
    count
}

fn seconds(at_us: u64, began_us: u64) -> f64 {
    (at_us as f64 - began_us as f64) / 1e6
}

/// None if no read of that time was stale.
fn stale_share(history: &History, within_us: Range<u64>) -> Option<f64> {
    let Reads { stale, fresh, .. } = staleness::measure(history, within_us);
    (!stale.is_empty()).then(|| stale.len() as f64 / (fresh as f64 + stale.len() as f64))
}

/// The share of stale reads, and by how much they were stale. Nothing where no read was judged.
fn stale_reads(reads: &Reads) -> Vec<Measure> {
    let of_stale = |what: fn(&Stale) -> f64| reads.stale.iter().map(what).collect::<Vec<f64>>();
    let judged = reads.fresh + reads.stale.len() as u64;
    [
        STALE_READS_SHARE.ratio(reads.stale.len() as f64, judged),
        STALE_READ_AGE_MS.mean(&of_stale(|read| read.age_us as f64 / 1e3)),
        STALE_READ_VERSIONS.mean(&of_stale(|read| read.versions as f64)),
    ]
    .into_iter()
    .flatten()
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stale_reads_have_a_share_an_age_and_a_distance() {
        let stale =
            [(1_000, 1), (3_000, 4)].map(|(age_us, versions)| Stale { age_us, versions, at_us: 0 });
        let found = stale_reads(&Reads { fresh: 6, stale: stale.into() });
        let values: Vec<_> = found.iter().map(|measure| (measure.value, measure.samples)).collect();
        assert_eq!(values, [(0.25, 8), (2.0, 2), (2.5, 2)]);
        assert!(stale_reads(&Reads::default()).is_empty());
    }
}
