//! Finds lost updates: two clients read a value, each changes it and writes it back, and one of the
//! changes is gone.
//!
//! ```text
//!   client 1   read 5 ├──┤ write 6 ├──┤
//!   client 2       read 5 ├──┤ write 7 ├──┤     read 7 ├──┤    6 is lost: nobody had seen it
//! ```
//!
//! An update is not lost if a later one began with its value, or if the key still holds it at the
//! end. Nor if a write that did not ask for the old value may have replaced it, before anybody
//! found it gone. But of updates that began with the same value, a store without siblings keeps one
//! at most. A counter must show all its increments at the end.
//!
//! Such a blind write may land after its client gave up. That counts only where a read shows it:
//! what replaced it unread would have replaced the update, too.

use crate::end_state::{counter, settled_us};
use crate::finding::{Finding, Settings};
use crate::history::{Action, Operation, Outcome, Value};
use crate::violation::Violation;
use std::collections::{BTreeMap, BTreeSet};

/// No update is replaced by one that had not seen it.
pub fn check(operations: &[Operation], settings: &Settings) -> Finding {
    let settled_us = settled_us(operations, settings);
    if operations.iter().any(|operation| matches!(operation.action, Action::Increment(_))) {
        return counter(operations, settled_us);
    }
    register(operations, settled_us, settings.keeps_siblings)
}

/// All updates, and the values that were read at the end.
fn updates(operations: &[Operation], settled_us: u64) -> (Vec<Update>, BTreeSet<Value>) {
    let mut seen: BTreeSet<Value> = BTreeSet::new();
    // The last read of each client, and what it showed.
    let mut reads: BTreeMap<u32, (usize, Vec<Value>)> = BTreeMap::new();
    let mut updates = Vec::new();
    for (place, operation) in operations.iter().enumerate() {
        match operation.action {
            Action::Read(value) | Action::Sibling(value) if operation.outcome == Outcome::Done => {
                if operation.invoked_us > settled_us {
                    seen.insert(value);
                }
                let read = reads.entry(operation.client).or_default();
                if matches!(operation.action, Action::Read(_)) {
                    *read = (place, Vec::new());
                }
                read.1.push(value);
            }
            _ if !operation.writes() => {}
            _ if operation.is_update => {
                let Some((read, values)) = reads.get(&operation.client) else { continue };
                updates.push((*read, place, values.clone()));
            }
            _ => {}
        }
    }
    (updates, seen)
}

fn register(operations: &[Operation], settled_us: u64, keeps_siblings: bool) -> Finding {
    let (updates, mut seen) = updates(operations, settled_us);
    let has_end = !seen.is_empty();
    let shown = Shown::new(operations);
    let blind = blind_writes(operations, &shown, keeps_siblings);
    let is_replaced = |value: Value, write: &Operation| {
        if blind.is_empty() || !shown.values.contains_key(&value) {
            return false;
        }
        // A sibling that one read lacks may be on another replica.
        let gone = if keeps_siblings { None } else { shown.gone(value, write) };
        let until_us = gone.map_or(u64::MAX, |(read, _)| read.ended_us);
        let began = blind.partition_point(|(began_us, _)| *began_us <= until_us);
        blind[..began].last().is_some_and(|(_, latest_us)| *latest_us >= write.invoked_us)
    };
    // An update without an answer is not judged, so it keeps what it had read only if it stays.
    for (_, place, had_read) in updates.iter().rev() {
        let write = &operations[*place];
        let stays = |value| seen.contains(&value) || is_replaced(value, write);
        if write.outcome == Outcome::Done
            || !matches!(write.action, Action::Write(it) if !stays(it))
        {
            seen.extend(had_read);
        }
    }
    let forks = if keeps_siblings { BTreeMap::new() } else { forks(operations, &updates, &seen) };
    let mut finding = Finding::default();
    for (read, place, _) in &updates {
        let write = &operations[*place];
        let (Action::Write(value), Outcome::Done) = (write.action, write.outcome) else { continue };
        if !has_end {
            finding.undecided += 1;
            continue;
        }
        let fork = forks.get(place).copied();
        finding.judge(seen.contains(&value) || fork.is_none() && is_replaced(value, write), || {
            let heir = shown.gone(value, write).map(|(_, it)| Action::Write(it));
            let rival = updates
                .iter()
                .find(|it| Some(operations[it.1].action) == heir && !it.2.contains(&value));
            proof(operations, [*read, *place], fork.or(rival.map(|it| [it.0, it.1])))
        });
    }
    // A lost branch counts by its last update. If all of those are excused, the fork itself counts.
    let mut forked = updates.iter().filter_map(|it| Some(([it.0, it.1], *forks.get(&it.1)?)));
    if let Some((lost, rival)) = forked.next().filter(|_| has_end && finding.broken == 0) {
        finding.kept -= 1;
        finding.judge(false, || proof(operations, lost, Some(rival)));
    }
    finding
}

/// The places of its read and its write, and what it had read.
type Update = (usize, usize, Vec<Value>);

/// For acknowledged updates that began with the same value: the other one that may have stayed.
fn forks(
    operations: &[Operation],
    updates: &[Update],
    seen: &BTreeSet<Value>,
) -> BTreeMap<usize, [usize; 2]> {
    let mut heirs: BTreeMap<Value, Vec<(bool, usize, usize)>> = BTreeMap::new();
    for (read, place, had_read) in updates {
        if let (Action::Write(value), Outcome::Done, [parent]) =
            (operations[*place].action, operations[*place].outcome, &had_read[..])
        {
            heirs.entry(*parent).or_default().push((seen.contains(&value), *place, *read));
        }
    }
    // A key may hold these several times.
    let mut written = BTreeSet::new();
    heirs.remove(&Value::NOTHING);
    for it in operations {
        if let Action::Write(value) = it.action
            && !written.insert(value)
        {
            heirs.remove(&value);
        }
    }
    let mut forks = BTreeMap::new();
    for mut all in heirs.into_values() {
        all.sort_unstable();
        let Some((_, place, read)) = all.pop() else { continue };
        forks.extend(all.iter().map(|other| (other.1, [read, place])));
    }
    forks
}

/// Of the reads and the writes of two updates. Without a rival, the last read shows the loss.
fn proof(operations: &[Operation], lost: [usize; 2], rival: Option<[usize; 2]>) -> Violation {
    let Some(rival) = rival else {
        let is_read =
            |it: &Operation| matches!(it.action, Action::Read(_)) && it.outcome == Outcome::Done;
        let reason = "an acknowledged update is gone, with all that had seen it";
        return Violation::new(
            reason,
            operations,
            lost.into_iter().chain(operations.iter().rposition(is_read)),
        );
    };
    let reason = "an acknowledged update was replaced by one that had not seen it";
    Violation::new(reason, operations, rival.into_iter().chain(lost))
}

/// From when each blind write may have landed, and until when any up to it may have.
fn blind_writes(
    operations: &[Operation],
    shown: &Shown<'_>,
    keeps_siblings: bool,
) -> Vec<(u64, u64)> {
    let (mut spans, mut latest_us) = (Vec::new(), 0);
    // By what a read would show, when the first one without an answer began.
    let unknown =
        operations.iter().rev().filter(|it| it.outcome == Outcome::Unknown && !it.is_update);
    let shows = |it: &Operation| match it.action {
        Action::Write(value) => Some((value, it.invoked_us)),
        Action::Delete => Some((Value::NOTHING, it.invoked_us)),
        _ => None,
    };
    let mut unknown: BTreeMap<Value, u64> = unknown.filter_map(shows).collect();
    for it in operations {
        let mut ended_us = it.ended_us;
        match (it.action, it.outcome) {
            (Action::Read(value) | Action::Sibling(value), Outcome::Done)
                if unknown.get(&value).is_some_and(|began_us| *began_us <= ended_us) =>
            {
                // A read of nothing does not tell which delete it shows.
                if value != Value::NOTHING {
                    unknown.remove(&value);
                }
            }
            _ if !it.writes() || it.is_update => continue,
            (_, Outcome::Done) | (Action::Write(_), _) => {}
            (Action::Delete, _) if !keeps_siblings => {}
            // No read need show this one.
            _ => ended_us = u64::MAX,
        }
        // It may be written once more before its answer, but then a read would show it again.
        if let Action::Write(value) = it.action {
            let read_us = shown.until_us.get(&value).filter(|us| **us >= it.invoked_us);
            ended_us = read_us.map_or(ended_us, |us| ended_us.min(*us));
        }
        latest_us = ended_us.max(latest_us);
        spans.push((it.invoked_us, latest_us));
    }
    spans
}

/// What the reads of a key have shown.
struct Shown<'a> {
    reads: Vec<(&'a Operation, Value)>,
    /// From when each value is known to exist, and when its last read began.
    values: BTreeMap<Value, (u64, u64)>,
    /// When the reads of each value had all ended.
    until_us: BTreeMap<Value, u64>,
}

impl<'a> Shown<'a> {
    fn new(operations: &'a [Operation]) -> Self {
        let mut shown = Shown {
            reads: Vec::new(),
            until_us: BTreeMap::new(),
            values: BTreeMap::from([(Value::NOTHING, (0, 0))]),
        };
        for it in operations.iter().filter(|it| it.outcome == Outcome::Done) {
            let (Action::Read(value) | Action::Sibling(value) | Action::Write(value)) = it.action
            else {
                continue;
            };
            let (known_us, read_us) = shown.values.entry(value).or_insert((u64::MAX, 0));
            *known_us = it.ended_us.min(*known_us);
            if !it.writes() {
                *read_us = it.invoked_us;
                let until_us = shown.until_us.entry(value).or_default();
                *until_us = it.ended_us.max(*until_us);
                shown.reads.push((it, value));
            }
        }
        shown
    }

    /// The read that found the value of a write gone for good, and what it showed. One that shows
    /// an older value may only be stale.
    fn gone(&self, value: Value, write: &Operation) -> Option<(&'a Operation, Value)> {
        let since_us = self.values.get(&value).map(|(known_us, read_us)| *known_us.max(read_us))?;
        let later = self.reads.partition_point(|(read, _)| read.invoked_us <= since_us);
        self.reads[later..].iter().copied().find(|(_, it)| self.values[it].0 > write.invoked_us)
    }
}
