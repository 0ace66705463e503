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
//! found it gone. A counter must show all its increments at the end.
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

fn register(operations: &[Operation], settled_us: u64, keeps_siblings: bool) -> Finding {
    let mut seen: BTreeSet<Value> = BTreeSet::new();
    // The last read of each client, and what it showed.
    let mut reads: BTreeMap<u32, (usize, Vec<Value>)> = BTreeMap::new();
    let mut updates: Vec<(usize, usize)> = Vec::new();
    let mut has_end = false;
    for (place, operation) in operations.iter().enumerate() {
        match operation.action {
            Action::Read(value) | Action::Sibling(value) if operation.outcome == Outcome::Done => {
                if operation.invoked_us > settled_us {
                    has_end = true;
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
                seen.extend(values);
                updates.push((*read, place));
            }
            _ => {}
        }
    }
    let (blind, shown) = (blind_writes(operations, keeps_siblings), Shown::new(operations));
    let mut finding = Finding::default();
    for (read, place) in &updates {
        let Operation { action: Action::Write(value), invoked_us, ended_us, outcome, .. } =
            operations[*place]
        else {
            continue;
        };
        match outcome {
            Outcome::Done if !has_end => finding.undecided += 1,
            Outcome::Done => {
                let is_replaced = || {
                    // A sibling that one read lacks may be on another replica.
                    let until_us = match keeps_siblings {
                        true => u64::MAX,
                        false => shown.gone_us(value, invoked_us, ended_us),
                    };
                    let began = blind.partition_point(|(began_us, _)| *began_us <= until_us);
                    blind[..began].last().is_some_and(|(_, latest_us)| *latest_us >= invoked_us)
                };
                finding.judge(seen.contains(&value) || !blind.is_empty() && is_replaced(), || {
                    let began_us = operations[*read].invoked_us;
                    let is_rival = |(_, it): &&(usize, usize)| {
                        it != place && operations[*it].ended_us > began_us
                    };
                    let rival = updates.iter().find(is_rival).map(|(read, it)| [*read, *it]);
                    let places = rival.into_iter().flatten().chain([*read, *place]);
                    let reason = "an acknowledged update was replaced by one that had not seen it";
                    Violation::new(reason, operations, places)
                });
            }
            Outcome::NotDone | Outcome::Unknown => {}
        }
    }
    finding
}

/// From when each blind write may have landed, and until when any up to it may have.
fn blind_writes(operations: &[Operation], keeps_siblings: bool) -> Vec<(u64, u64)> {
    let (mut spans, mut latest_us) = (Vec::new(), 0);
    let mut unknown = BTreeSet::new();
    for it in operations {
        let mut ended_us = it.ended_us;
        match (it.action, it.outcome) {
            // A read of nothing does not tell which delete it shows.
            (Action::Read(Value::NOTHING), Outcome::Done) if unknown.contains(&Value::NOTHING) => {}
            (Action::Read(value) | Action::Sibling(value), Outcome::Done)
                if unknown.remove(&value) => {}
            _ if !it.writes() || it.is_update => continue,
            (_, Outcome::Done) => {}
            (Action::Write(value), _) => _ = unknown.insert(value),
            (Action::Delete, _) if !keeps_siblings => _ = unknown.insert(Value::NOTHING),
            // No read need show this one.
            _ => ended_us = u64::MAX,
        }
        latest_us = ended_us.max(latest_us);
        spans.push((it.invoked_us, latest_us));
    }
    spans
}

/// What the reads of a key without siblings have shown.
struct Shown<'a> {
    reads: Vec<(&'a Operation, Value)>,
    /// From when each value is known to exist, and when its last read began.
    values: BTreeMap<Value, (u64, u64)>,
}

impl<'a> Shown<'a> {
    fn new(operations: &'a [Operation]) -> Self {
        let mut shown =
            Shown { reads: Vec::new(), values: BTreeMap::from([(Value::NOTHING, (0, 0))]) };
        for it in operations.iter().filter(|it| it.outcome == Outcome::Done) {
            let (Action::Read(value) | Action::Write(value)) = it.action else { continue };
            let (known_us, read_us) = shown.values.entry(value).or_insert((u64::MAX, 0));
            *known_us = it.ended_us.min(*known_us);
            if !it.writes() {
                *read_us = it.invoked_us;
                shown.reads.push((it, value));
            }
        }
        shown
    }

    /// When a read found the value of an acknowledged write gone for good. One that shows an older
    /// value may only be stale.
    fn gone_us(&self, value: Value, invoked_us: u64, ended_us: u64) -> u64 {
        let since_us = ended_us.max(self.values[&value].1);
        let later = self.reads.partition_point(|(read, _)| read.invoked_us <= since_us);
        let gone = self.reads[later..].iter().find(|(_, it)| self.values[it].0 >= invoked_us);
        gone.map_or(u64::MAX, |(read, _)| read.ended_us)
    }
}
