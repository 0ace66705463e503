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
    register(operations, settled_us)
}

fn register(operations: &[Operation], settled_us: u64) -> Finding {
    let is_done = |place: usize| operations[place].outcome == Outcome::Done;
    let mut seen: BTreeSet<Value> = BTreeSet::new();
    // The last read of each client, and what it showed.
    let mut reads: BTreeMap<u32, (usize, Vec<Value>)> = BTreeMap::new();
    let mut updates: Vec<(usize, usize)> = Vec::new();
    // When each other write began, and when the last one up to it ended.
    let mut blind: Vec<(u64, u64)> = Vec::new();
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
            _ => {
                let is_done = operation.outcome == Outcome::Done;
                let ended_us = if is_done { operation.ended_us } else { u64::MAX };
                let latest_us = blind.last().map_or(0, |(_, latest_us)| *latest_us);
                blind.push((operation.invoked_us, ended_us.max(latest_us)));
            }
        }
    }
    let is_read =
        |place: &usize| matches!(operations[*place].action, Action::Read(_)) && is_done(*place);
    let reads: Vec<usize> = (0..operations.len()).filter(is_read).collect();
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
                let until_us = found_gone_us(operations, &reads, value, ended_us);
                let began = blind.partition_point(|(began_us, _)| *began_us <= until_us);
                let latest_us = blind[..began].last().map_or(0, |(_, latest_us)| *latest_us);
                let is_replaced = latest_us >= invoked_us;
                finding.judge(seen.contains(&value) || is_replaced, || {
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

/// When the first read ended that began after `since_us` and did not show a value. `reads` are the
/// places of all reads.
fn found_gone_us(operations: &[Operation], reads: &[usize], value: Value, since_us: u64) -> u64 {
    let later = reads.partition_point(|place| operations[*place].invoked_us <= since_us);
    let shows = |place: usize| {
        let siblings = operations[place + 1..].iter().map(|it| it.action);
        let siblings = siblings.take_while(|it| matches!(it, Action::Sibling(_)));
        let mut shown = std::iter::once(operations[place].action).chain(siblings);
        shown.any(|it| [Action::Read(value), Action::Sibling(value)].contains(&it))
    };
    let gone = reads[later..].iter().find(|place| !shows(**place));
    gone.map_or(u64::MAX, |place| operations[*place].ended_us)
}
