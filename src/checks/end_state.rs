//! Judges the end state: is what was acknowledged still there, and do all replicas agree?
//!
//! ```text
//!   ─── load ───┤ settled ├── read every key, from every replica ──►
//! ```
//!
//! The reads that began after the load had settled show the end state. An acknowledged write is
//! **lost** if all of them show older ones, and no newer write had replaced it. The number of a
//! counter must lie between the increments that were acknowledged, and those that may have been
//! done.

use crate::finding::{Finding, Settings};
use crate::history::{Action, LAST_READER, LOADER, Operation, Outcome, Value};
use crate::ledger::{Fate, Key};
use crate::register::{Read, Register};
use crate::violation::Violation;
use std::collections::BTreeMap;

/// No acknowledged write is missing at the end.
pub fn durability(operations: &[Operation], settings: &Settings) -> Finding {
    let settled_us = settled_us(operations, settings);
    let finding = durable(operations, settings.keeps_siblings, settled_us);
    // A copy that was not read may have it.
    if operations.iter().any(is_unread) {
        let undecided = finding.undecided + finding.broken;
        return Finding { kept: finding.kept, undecided, ..Finding::default() };
    }
    // What early reads have seen, and not the last one, may be lost.
    let is_late = late_us(operations, settings).is_some() && finding.broken == 0;
    let done = operations.iter().filter(|operation| operation.outcome == Outcome::Done);
    let last_us = done.map(|operation| operation.invoked_us).max().filter(|_| is_late);
    let gone = last_us
        .map_or(0, |us| durable(operations, settings.keeps_siblings, us - 1).broken)
        .min(finding.kept);
    Finding { kept: finding.kept - gone, undecided: finding.undecided + gone, ..finding }
}

/// Where a history does not say when it had settled: the middle between the last write of a key
/// and its last read. Imported histories have an order, but no times.
fn late_us(operations: &[Operation], settings: &Settings) -> Option<u64> {
    let from_us = settled_us(operations, settings);
    let done = operations.iter().filter(|operation| operation.outcome == Outcome::Done);
    let to_us = done.map(|operation| operation.invoked_us).max()?;
    (settings.settled_us == 0 && to_us > from_us).then(|| from_us.midpoint(to_us))
}

fn is_unread(operation: &Operation) -> bool {
    operation.client == LAST_READER && operation.outcome != Outcome::Done
}

fn durable(operations: &[Operation], keeps_siblings: bool, settled_us: u64) -> Finding {
    let Some(register) = Register::new(operations, keeps_siblings) else {
        return counter(operations, settled_us);
    };
    let mut finding = Finding::default();
    let last: Vec<Read> =
        register.reads().filter(|read| read.operation.invoked_us > settled_us).collect();
    let acknowledged = |it: &Operation| it.writes() && it.outcome == Outcome::Done;
    let writes = || operations.iter().enumerate().filter(|(_, it)| acknowledged(it));
    let Some(newest) = last.iter().max_by_key(|read| read.span.ended) else {
        finding.undecided = writes().count() as u64;
        return finding;
    };
    let latest_us = writes().map(|(_, write)| write.invoked_us).max().unwrap_or_default();
    let key = Key::new(operations, keeps_siblings, settled_us);
    for (place, write) in writes() {
        // Otherwise a newer write had replaced it, and only that one can be lost.
        let is_last = write.ended_us >= latest_us;
        let is_lost = is_last && Some(write.invoked_us) > newest.span.ended;
        // The ledger also knows what each update had read.
        finding.judge(!is_lost && key.fate(place) != Some(Fate::Lost), || {
            let places = register.source(newest).into_iter().chain([place, newest.place]);
            let reason = match write.action {
                Action::Delete => "an acknowledged delete has left the value there",
                _ => "an acknowledged write is missing at the end",
            };
            Violation::new(reason, operations, places)
        });
    }
    finding
}

/// All last reads of a key return the same; those of a counter no more than its increments.
pub fn convergence(operations: &[Operation], settings: &Settings) -> Finding {
    let settled_us = settled_us(operations, settings);
    let is_counter = operations.iter().any(|it| matches!(it.action, Action::Increment(_)));
    if let Some((found, true)) = is_counter.then(|| judge_counter(operations, settled_us)) {
        return Finding { broken: 1, example: found.example, ..Finding::default() };
    }
    let mut finding = Finding::default();
    let answers = operations.chunk_by(|_, next| matches!(next.action, Action::Sibling(_)));
    let shows = |operation: &Operation| match operation.action {
        Action::Read(value) | Action::Sibling(value) => Some((value, operation.version)),
        _ => None,
    };
    let mut last = answers.filter(|answer| {
        let is_read = answer[0].outcome == Outcome::Done && shows(&answer[0]).is_some();
        is_read && answer[0].invoked_us > settled_us
    });
    let values = |answer: &[Operation]| {
        let mut values: Vec<_> = answer.iter().filter_map(shows).collect();
        values.sort_unstable();
        values
    };
    // Unless somebody has waited for it, a write without an answer may land between two reads.
    let is_shown = |value| last.clone().flatten().filter_map(shows).any(|it| it.0 == value);
    let may_have_landed = |write: &Operation| match write.action {
        _ if write.outcome != Outcome::Unknown || settings.settled_us > 0 => false,
        Action::Write(value) | Action::CompareAndSet { new: value, .. } => is_shown(value),
        Action::Delete => is_shown(Value::NOTHING),
        _ => write.writes(),
    };
    let is_open = operations.iter().any(may_have_landed);
    let is_last = |value| {
        operations.iter().any(|it| it.ended_us == settled_us && it.action == Action::Write(value))
    };
    // Nor do early reads count, if the last two agree, and the last one of each late client.
    let agree = |late_us| {
        let all: Vec<_> = last.clone().collect();
        let [.., before, end] = all[..] else { return false };
        let late = all.iter().filter(|answer| answer[0].invoked_us > late_us);
        // One late read alone that shows the last write may be of a store that has converged.
        if late.clone().count() == 1 && end.iter().filter_map(shows).any(|it| is_last(it.0)) {
            return true;
        }
        let of_clients: BTreeMap<_, _> = late.map(|answer| (answer[0].client, *answer)).collect();
        of_clients.into_values().chain([before]).all(|it| values(it) == values(end))
    };
    let is_open = is_open || late_us(operations, settings).is_some_and(agree);
    // One read is all copies only if the history says so.
    let has_enough = settings.settled_us > 0 || last.clone().nth(1).is_some();
    let Some(first) = last.next().filter(|_| has_enough) else {
        let is_written = |it: &Operation| it.writes() && it.client != LOADER;
        return Finding { undecided: operations.iter().any(is_written).into(), ..finding };
    };
    let expected = values(first);
    let other = last.find(|answer| values(answer) != expected);
    if other.map_or(operations.iter().any(is_unread), |_| is_open) {
        return Finding { undecided: 1, ..finding };
    }
    finding.judge(other.is_none(), || Violation {
        reason: "replicas disagree at the end",
        is_of_counter: is_counter,
        window: [first, other.unwrap_or_default()].concat(),
    });
    finding
}

/// When the load had settled, at the earliest when the last write of the key had ended.
pub fn settled_us(operations: &[Operation], settings: &Settings) -> u64 {
    let writes = operations.iter().filter(|operation| operation.writes());
    writes.map(|write| write.ended_us).chain([settings.settled_us]).max().unwrap_or_default()
}

/// The writes of a key, each with its amount. None: some are no increments.
pub fn increments(operations: &[Operation]) -> Option<Vec<(&Operation, i64)>> {
    let writes = operations.iter().filter(|operation| operation.writes());
    let with_amount = writes.map(|write| match write.action {
        Action::Increment(amount) => Some((write, amount)),
        _ => None,
    });
    with_amount.collect()
}

/// Judges the increments of a counter by the last read that is nearest to their sum: other copies
/// are only behind. As many are lost as make up what it lacks. A delete leaves all undecided.
pub fn counter(operations: &[Operation], settled_us: u64) -> Finding {
    match judge_counter(operations, settled_us) {
        // What was counted twice may hide what was lost.
        (found, true) => Finding { undecided: found.kept + found.broken, ..Finding::default() },
        (found, false) => found,
    }
}

/// Also whether the counter has more than its increments, which no loss explains.
fn judge_counter(operations: &[Operation], settled_us: u64) -> (Finding, bool) {
    let mut finding = Finding::default();
    let (mut low, mut high, mut done, mut largest) = (0i64, 0i64, 0u64, 1);
    let Some(increments) = increments(operations) else {
        let adds = operations.iter().filter(|it| matches!(it.action, Action::Increment(_)));
        let undecided = adds.filter(|it| it.outcome == Outcome::Done).count() as u64;
        return (Finding { undecided, ..finding }, false);
    };
    for &(write, amount) in &increments {
        let is_certain = write.outcome == Outcome::Done;
        low = low.saturating_add(if is_certain { amount } else { amount.min(0) });
        high = high.saturating_add(if is_certain { amount } else { amount.max(0) });
        if is_certain {
            (done, largest) = (done + 1, amount.unsigned_abs().max(largest));
        }
    }
    let last = operations.iter().enumerate().filter_map(|(place, it)| {
        let Action::Read(Value(number)) = it.action else { return None };
        let number = number.cast_signed();
        let is_last = it.outcome == Outcome::Done && it.invoked_us > settled_us;
        is_last.then(|| (number.abs_diff(number.clamp(low, high)), number, place))
    });
    let Some((distance, number, place)) = last.min() else {
        return (Finding { undecided: done, ..finding }, false);
    };
    let may_be_lost = |&(write, by): &(&Operation, i64)| {
        write.outcome == Outcome::Done && if number < low { by > 0 } else { by < 0 }
    };
    let has_surplus = distance > 0 && !increments.iter().any(may_be_lost);
    for write in 0..done {
        finding.judge(write >= distance.div_ceil(largest), || {
            let reason = match has_surplus {
                false => "no copy has all acknowledged increments at the end",
                true => "there were fewer increments than that",
            };
            Violation::new(reason, operations, [place])
        });
    }
    (finding, has_surplus)
}
