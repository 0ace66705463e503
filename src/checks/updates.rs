//! Finds lost updates: two clients read a value, each changes it and writes it back, and one of the
//! changes is gone.
//!
//! ```text
//!   client 1   read 5 ├──┤ write 6 ├──┤
//!   client 2       read 5 ├──┤ write 7 ├──┤     read 7 ├──┤    6 is lost: nobody had seen it
//! ```
//!
//! An update is kept if the key holds it at the end, or if one that is kept began with its value.
//! Also if a write that did not ask for the old value may have replaced it, before anybody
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
    parents_first(operations, &mut updates);
    (updates, seen)
}

/// With a coarse clock, an update may stand before the one whose value it has read.
fn parents_first(operations: &[Operation], updates: &mut [Update]) {
    let began_us = |it: &Update| operations[it.1].invoked_us;
    for tied in updates.chunk_by_mut(|a, b| began_us(a) == began_us(b)).filter(|it| it.len() > 1) {
        let writes = tied.iter().enumerate().filter_map(|(at, it)| match operations[it.1].action {
            Action::Write(value) => Some((value, at)),
            _ => None,
        });
        let writers: BTreeMap<Value, usize> = writes.collect();
        let mut depths: BTreeMap<usize, usize> = tied.iter().map(|it| (it.1, 0)).collect();
        for _ in 0..writers.len() {
            let mut has_changed = false;
            for (_, place, had_read) in tied.iter() {
                let parents = had_read.iter().filter_map(|it| writers.get(it));
                let depth = parents.map(|at| depths[&tied[*at].1] + 1).max().unwrap_or(0);
                has_changed |= depths.insert(*place, depth) != Some(depth);
            }
            if !has_changed {
                break;
            }
        }
        tied.sort_by_key(|it| depths[&it.1]);
    }
}

fn register(operations: &[Operation], settled_us: u64, keeps_siblings: bool) -> Finding {
    let (updates, mut held) = updates(operations, settled_us);
    let (has_end, shown) = (!held.is_empty(), Shown::new(operations));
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
    let lineage = Lineage::new(operations, &updates);
    let is_open = |it: &&Operation| it.action == Action::Delete && it.outcome == Outcome::Unknown;
    let open_delete_us = operations.iter().find(is_open).map_or(u64::MAX, |it| it.invoked_us);
    // Of the branches of a tree, only one can have stayed.
    let mut stayed = lineage.stayed(&held, |it, at| is_replaced(it, &operations[updates[at].1]));
    let (mut finding, mut example) = (Finding::default(), None);
    for (number, (_, place, had_read)) in updates.iter().enumerate().rev() {
        let (write, tree) = (&operations[*place], lineage.trees[number]);
        let Action::Write(value) = write.action else {
            held.extend(had_read);
            continue;
        };
        let stays = held.contains(&value) || is_replaced(value, write);
        let is_leaf = lineage.is_leaf[number];
        let is_forked =
            is_leaf && !keeps_siblings && stayed.get(&tree).is_some_and(|it| *it != number);
        let gone = if stays { None } else { shown.gone(value, write) };
        let heir = gone.and_then(|it| lineage.writers.get(&it.1).copied());
        // A late delete may have made room for an update that had found nothing.
        let other = heir.map(|it| lineage.trees[it]).filter(|it| *it != tree);
        let may_be_deleted = other.is_some_and(|it| updates[it].2 == [Value::NOTHING])
            && gone.is_some_and(|(read, _)| open_delete_us <= read.ended_us);
        if write.outcome != Outcome::Done {
            held.extend(had_read.iter().filter(|_| stays || may_be_deleted));
            continue;
        } else if has_end && (is_forked || !stays && !may_be_deleted) {
            finding.broken += 1;
            let heir = heir.filter(|it| !updates[*it].2.contains(&value));
            example = example.filter(|_| !is_leaf).or(Some((number, heir, is_forked)));
            continue;
        }
        *if has_end && stays { &mut finding.kept } else { &mut finding.undecided } += 1;
        stayed.extend(is_leaf.then_some((tree, number)));
        held.extend(had_read);
    }
    let places = |number: usize| [updates[number].0, updates[number].1];
    finding.example = example.map(|(lost, heir, is_forked)| {
        let fork = lineage.fork(lost).filter(|_| is_forked);
        let (lost, rival) = fork.map_or((lost, heir), |[lost, rival]| (lost, Some(rival)));
        proof(operations, places(lost), rival.map(places))
    });
    finding
}

/// The places of its read and its write, and what it had read.
type Update = (usize, usize, Vec<Value>);

/// Which update began with the value of which, by their numbers. That gives trees. A value that a
/// key may hold several times is nobody's parent.
#[derive(Default)]
struct Lineage {
    writers: BTreeMap<Value, usize>,
    parents: Vec<Option<Value>>,
    /// The first update of its tree.
    trees: Vec<usize>,
    /// The updates of a value that are acknowledged, or that lead to such a one.
    branches: BTreeMap<Value, Vec<usize>>,
    /// It is acknowledged, and no such update descends from it.
    is_leaf: Vec<bool>,
}

impl Lineage {
    fn new(operations: &[Operation], updates: &[Update]) -> Lineage {
        let written = |it: &Operation| match it.action {
            Action::Write(value) if it.writes() => Some(value),
            _ => None,
        };
        let (mut once, mut trees) = (BTreeSet::new(), BTreeMap::new());
        let again = operations.iter().filter_map(written).filter(|it| !once.insert(*it));
        let again: BTreeSet<Value> = again.chain([Value::NOTHING]).collect();
        let mut lineage = Lineage { is_leaf: vec![false; updates.len()], ..Lineage::default() };
        for (number, (_, place, had_read)) in updates.iter().enumerate() {
            let parent = had_read.first().copied().filter(|it| !again.contains(it));
            let tree = parent.map_or(number, |it| *trees.entry(it).or_insert(number));
            if let Some(value) = written(&operations[*place]) {
                trees.entry(value).or_insert(tree);
                lineage.writers.insert(value, number);
            }
            lineage.parents.push(parent);
            lineage.trees.push(tree);
        }
        for (number, (_, place, _)) in updates.iter().enumerate().rev() {
            let Some(value) = written(&operations[*place]) else { continue };
            let goes_on = lineage.branches.contains_key(&value);
            lineage.is_leaf[number] = !goes_on && operations[*place].outcome == Outcome::Done;
            if let Some(parent) = lineage.parents[number]
                && (goes_on || lineage.is_leaf[number])
            {
                lineage.branches.entry(parent).or_default().push(number);
            }
        }
        lineage
    }

    /// By their trees, the last acknowledged updates that have led to these values. Of other trees,
    /// the end of the longest branch that may have stayed.
    fn stayed(
        &self,
        values: &BTreeSet<Value>,
        may_stay: impl Fn(Value, usize) -> bool,
    ) -> BTreeMap<usize, usize> {
        let mut depths = Vec::new();
        for number in 0..self.trees.len() {
            depths.push(self.ancestors(number).nth(1).map_or(0, |parent| depths[parent] + 1));
        }
        let others = self.writers.iter().filter(|it| self.is_leaf[*it.1] && may_stay(*it.0, *it.1));
        let others: BTreeSet<(usize, usize)> = others.map(|(_, it)| (depths[*it], *it)).collect();
        let writers = values.iter().filter_map(|it| self.writers.get(it));
        let leaves = writers.filter_map(|it| self.ancestors(*it).find(|it| self.is_leaf[*it]));
        others.iter().map(|it| it.1).chain(leaves).map(|it| (self.trees[it], it)).collect()
    }

    /// From this update on.
    fn ancestors(&self, number: usize) -> impl Iterator<Item = usize> {
        let parent =
            |own: &usize| self.writers.get(&self.parents[*own]?).filter(|it| *it < own).copied();
        std::iter::successors(Some(number), parent)
    }

    /// The first updates of the branch of a leaf, and of its nearest rival.
    fn fork(&self, leaf: usize) -> Option<[usize; 2]> {
        self.ancestors(leaf).find_map(|own| {
            let rivals = self.branches.get(&self.parents[own]?)?;
            Some([own, *rivals.iter().find(|it| **it != own)?])
        })
    }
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
