//! Checks the history of a trial with shopping carts, whose keys are sets.

use super::{Judgement, concurrent_updates, reads_after_writes, seconds, whole, work};
use crate::generator::{LoadResult, cart};
use quorate_checks::sets::{SetAction, SetOperation, check};
use quorate_checks::{Action, Finding, Names, Outcome};
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::carts::Carts;
use quorate_experiment::settings::spec::MeasureKind;
use quorate_report::metric::recorded::{
    DIVERGED_KEYS, LOST_UPDATES, LOST_UPDATES_SHARE, RESURRECTED_ITEMS, STALE_READS_SHARE,
};
use quorate_report::record::Violation;
use rayon::iter::ParallelIterator;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

pub fn judge(planned: &Planned, measured: &mut LoadResult) -> Judgement {
    let (kept, mut judgement) = (take(&mut measured.history), Judgement::default());
    let operations = work(&kept.operations, planned.cell.mode.is_closed());
    let history = whole(planned, kept.operations, take(&mut measured.last_reads));
    let Some(history) = history.filter(|_| operations > 0) else { return judgement };
    let (phase_us, judged) = (&measured.phase_us, &mut judgement.judged);
    judged.operations = Some(operations);
    judged.share = Some(kept.share).filter(|share| *share < 1.0);
    judged.reads_after_writes =
        Some(history.keys().map(|it| reads_after_writes(it, phase_us)).sum());
    let concurrent = history.keys().map(|it| concurrent_updates(it, phase_us, &BTreeSet::new()));
    judged.concurrent_updates = Some(concurrent.sum());

    let mut all = cart::set_operations(history.operations());
    all.retain(|it| it.invoked_us >= phase_us.start || !matches!(it.action, SetAction::Read(_)));
    let (resurrected, mut found) = (resurrected(&all), check(all));
    // Where clients write whole carts, even the newest one lacks the changes that it has replaced.
    if Carts::of(planned) == Some(Carts::Values) && !planned.is_by_paxos() {
        found.fresh_reads = Finding::default();
    }
    let (measures, count) = (&mut judgement.measures, |it: &Finding| it.kept + it.broken);
    let reads = &found.fresh_reads;
    measures.extend(STALE_READS_SHARE.ratio(reads.broken as f64, count(reads)));
    if !planned.measure.contains(&MeasureKind::Promises) || history.settled_us() == 0 {
        return judgement;
    }
    let is_decided = |it: &Finding| it.broken > 0 || it.kept > 0 && it.undecided == 0;
    if is_decided(&found.no_lost_adds) {
        let adds = history
            .operations()
            .iter()
            .filter(|it| matches!(it.action, Action::Write(_)) && it.outcome == Outcome::Done);
        let (lost, adds) = (found.no_lost_adds.broken as f64, adds.count() as u64);
        measures.push(LOST_UPDATES.of(lost, adds));
        measures.extend(LOST_UPDATES_SHARE.ratio(lost, adds));
    }
    for (quantity, it) in [(RESURRECTED_ITEMS, &resurrected), (DIVERGED_KEYS, &found.convergence)] {
        measures.extend(is_decided(it).then(|| quantity.of(it.broken as f64, count(it))));
    }
    let time = |at_us: u64| format!("{:.3} ms", seconds(at_us, phase_us.start) * 1e3);
    let names = Names { value: &|item| item.to_string(), time: &time };
    for (name, _, finding) in found.named() {
        judgement.violations.extend(finding.example.as_ref().map(|example| Violation {
            promise: name.to_string(),
            reason: example.reason.to_string(),
            timeline: example.timeline(&names),
        }));
    }
    judgement
}

/// Counts over the whole trial: clients remove a resurrected item again, so few last until the end.
fn resurrected(operations: &[SetOperation]) -> Finding {
    let (mut removed_us, mut back) = (BTreeMap::new(), BTreeSet::new());
    for it in operations.iter().filter(|it| it.outcome == Outcome::Done) {
        if let SetAction::Remove(item) = it.action {
            removed_us.entry((it.key, item)).or_insert(it.ended_us);
        } else if let SetAction::Read(items) = &it.action {
            let items = items.iter().map(|item| (it.key, *item));
            back.extend(
                items.filter(|item| removed_us.get(item).is_some_and(|us| *us < it.invoked_us)),
            );
        }
    }
    let broken = back.len() as u64;
    Finding { kept: removed_us.len() as u64 - broken, broken, ..Finding::default() }
}
