//! Checks histories of sets, one element at a time.
//!
//! A read must contain an element if an add was acknowledged before the read began, and every
//! remove that the read could have seen had ended before that add began. With adds and removes
//! exchanged, it must lack the element. Otherwise both results are allowed, so add-wins,
//! remove-wins and linearizable sets all pass.

#[cfg(test)]
mod tests;

use crate::{Action, Finding, LAST_READER, Operation, Outcome, Value, Violation};
use rayon::prelude::*;
use std::collections::BTreeMap;

/// An operation on a set. The fields are those of an [`Operation`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetOperation {
    pub client: u32,
    pub key: u32,
    pub action: SetAction,
    pub invoked_us: u64,
    pub ended_us: u64,
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetAction {
    Add(Value),
    Remove(Value),
    /// Returned these elements, in any order.
    Read(Vec<Value>),
}

/// The results. An example is about one element: it shows an add as a write, a remove as a delete,
/// and a read without the element as a read of nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SetFindings {
    /// Reads, which must reflect the adds and removes that were acknowledged before them.
    pub fresh_reads: Finding,
    /// Reads, which must return only elements that were added.
    pub no_phantoms: Finding,
    /// Elements that must be in some final read.
    pub no_lost_adds: Finding,
    /// Elements that must be absent from some final read.
    pub no_resurrection: Finding,
    /// Keys, whose final reads must be equal.
    pub convergence: Finding,
}

impl SetFindings {
    /// Each finding with its name and what it counts.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, &'static str, &Finding)> {
        let all = [
            ("fresh_reads", "reads", &self.fresh_reads),
            ("no_phantoms", "reads", &self.no_phantoms),
            ("no_lost_adds", "elements", &self.no_lost_adds),
            ("no_resurrection", "elements", &self.no_resurrection),
            ("convergence", "keys", &self.convergence),
        ];
        all.into_iter()
    }

    fn and(self, other: SetFindings) -> SetFindings {
        SetFindings {
            fresh_reads: self.fresh_reads.and(other.fresh_reads),
            no_phantoms: self.no_phantoms.and(other.no_phantoms),
            no_lost_adds: self.no_lost_adds.and(other.no_lost_adds),
            no_resurrection: self.no_resurrection.and(other.no_resurrection),
            convergence: self.convergence.and(other.convergence),
        }
    }
}

/// Checks operations in any order, on sets that begin empty. The final reads of a key are those of
/// [`LAST_READER`]. A history without that client uses each key's last read, if that began after
/// all acknowledged writes of the key.
pub fn check(mut operations: Vec<SetOperation>) -> SetFindings {
    let has_last_reader = operations.iter().any(|it| it.client == LAST_READER);
    operations.retain_mut(|it| match &mut it.action {
        SetAction::Read(elements) => {
            elements.sort_unstable();
            elements.dedup();
            it.outcome == Outcome::Done
        }
        _ => it.outcome != Outcome::NotDone,
    });
    operations.par_sort_by_key(|it| (it.key, it.invoked_us, it.client));
    let keys = operations.par_chunk_by(|a, b| a.key == b.key);
    keys.map(|it| check_key(it, has_last_reader)).reduce(SetFindings::default, SetFindings::and)
}

impl SetOperation {
    fn elements(&self) -> &[Value] {
        if let SetAction::Read(elements) = &self.action { elements } else { &[] }
    }

    fn shows(&self, element: Value) -> bool {
        self.elements().binary_search(&element).is_ok()
    }

    /// The latest time at which a write can take effect.
    fn settled_us(&self) -> u64 {
        if self.outcome == Outcome::Done { self.ended_us } else { u64::MAX }
    }
}

/// The adds or the removes of an element.
#[derive(Default)]
struct Writes<'a> {
    /// Ascending start times, each with the time at which all writes so far have settled.
    begun: Vec<(u64, u64)>,
    /// Ascending acknowledgement times, each with the write so far that began last.
    acknowledged: Vec<(u64, &'a SetOperation)>,
}

impl<'a> Writes<'a> {
    /// Takes writes in the order of their start.
    fn push(&mut self, write: &'a SetOperation) {
        let before_us = self.begun.last().map_or(0, |it| it.1);
        self.begun.push((write.invoked_us, write.settled_us().max(before_us)));
        if write.outcome == Outcome::Done {
            while self.acknowledged.pop_if(|it| it.0 >= write.ended_us).is_some() {}
            self.acknowledged.push((write.ended_us, write));
        }
    }

    /// When the writes that began up to a time have settled. None: there are none.
    fn settled_us(&self, begun_us: u64) -> Option<u64> {
        self.begun[..self.begun.partition_point(|it| it.0 <= begun_us)].last().map(|it| it.1)
    }

    /// The write that a read in this span must reflect, whatever the `opposite` ones did.
    fn decisive(&self, opposite: &Writes, span_us: (u64, u64)) -> Option<&'a SetOperation> {
        let before = self.acknowledged.partition_point(|it| it.0 < span_us.0);
        let (_, write) = *self.acknowledged[..before].last()?;
        opposite.settled_us(span_us.1).is_none_or(|us| us < write.invoked_us).then_some(write)
    }
}

#[derive(Default)]
struct Element<'a> {
    adds: Writes<'a>,
    removes: Writes<'a>,
}

const AT_THE_END: (u64, u64) = (u64::MAX, u64::MAX);

fn check_key(operations: &[SetOperation], has_last_reader: bool) -> SetFindings {
    let (mut elements, mut reads) = (BTreeMap::<Value, Element>::new(), Vec::new());
    for operation in operations {
        match operation.action {
            SetAction::Add(value) => elements.entry(value).or_default().adds.push(operation),
            SetAction::Remove(value) => elements.entry(value).or_default().removes.push(operation),
            SetAction::Read(_) => reads.push(operation),
        }
    }
    let mut found = SetFindings::default();
    for read in &reads {
        let added = |value| elements.get(value)?.adds.settled_us(read.ended_us);
        let phantom = read.elements().iter().find(|value| added(*value).is_none()).copied();
        found.no_phantoms.judge(phantom.is_none(), || {
            example(
                "a read has an element that was not added",
                phantom.unwrap_or_default(),
                &[read],
            )
        });
    }
    let (mut last, reads): (Vec<_>, Vec<_>) =
        reads.into_iter().partition(|it| it.client == LAST_READER);
    found.fresh_reads = fresh_reads(&elements, &reads);
    if !has_last_reader {
        let writes = elements.values().flat_map(|it| [&it.adds, &it.removes]);
        let ended_us = writes.filter_map(|it| Some(it.acknowledged.last()?.0)).max();
        last.extend(reads.last().copied().filter(|it| Some(it.invoked_us) > ended_us));
    }
    check_end(&elements, &last, &mut found);
    found
}

/// Compares each read only with the elements that can be in the set at its time.
fn fresh_reads(elements: &BTreeMap<Value, Element>, reads: &[&SetOperation]) -> Finding {
    let first_add = |it: &Element| it.adds.acknowledged.first().map_or(u64::MAX, |it| it.0);
    let mut later = Vec::from_iter(elements);
    later.sort_by_key(|it| std::cmp::Reverse(first_add(it.1)));
    let (mut live, mut finding) = (Vec::new(), Finding::default());
    for read in reads {
        let span_us = (read.invoked_us, read.ended_us);
        live.extend(std::iter::from_fn(|| later.pop_if(|it| first_add(it.1) < span_us.0)));
        live.retain(|(_, it)| it.adds.decisive(&it.removes, (u64::MAX, span_us.0)).is_some());
        let absent = live.iter().filter(|(value, _)| !read.shows(**value));
        let missed_adds = absent
            .filter_map(|(value, it)| Some((**value, it.adds.decisive(&it.removes, span_us)?)));
        let missed_removes = read.elements().iter().filter_map(|value| {
            let it = elements.get(value)?;
            Some((*value, it.removes.decisive(&it.adds, span_us)?))
        });
        match missed_adds.chain(missed_removes).next() {
            None => finding.kept += 1,
            Some((value, write)) => finding.judge(false, || {
                example("a read misses an acknowledged add or remove", value, &[write, read])
            }),
        }
    }
    finding
}

fn check_end(elements: &BTreeMap<Value, Element>, last: &[&SetOperation], found: &mut SetFindings) {
    let (lost, back) = ("an added element is missing at the end", "a removed element is back");
    for (value, Element { adds, removes }) in elements {
        for (write, is_member, finding, reason) in [
            (adds.decisive(removes, AT_THE_END), true, &mut found.no_lost_adds, lost),
            (removes.decisive(adds, AT_THE_END), false, &mut found.no_resurrection, back),
        ] {
            match (write, last.first()) {
                (None, _) => {}
                (Some(_), None) => finding.undecided += 1,
                (Some(write), Some(read)) => {
                    let is_kept = last.iter().any(|it| it.shows(*value) == is_member);
                    finding.judge(is_kept, || example(reason, *value, &[write, read]));
                }
            }
        }
    }
    if last.len() > 1 {
        let mut shown = last.iter().flat_map(|it| it.elements()).copied();
        let disputed = shown.find(|value| !last.iter().all(|it| it.shows(*value)));
        found.convergence.judge(disputed.is_none(), || {
            example("the final reads differ", disputed.unwrap_or_default(), last)
        });
    }
}

fn example(reason: &'static str, element: Value, operations: &[&SetOperation]) -> Violation {
    let row = |it: &&SetOperation| {
        let action = match it.action {
            SetAction::Add(_) => Action::Write(element),
            SetAction::Remove(_) => Action::Delete,
            SetAction::Read(_) if it.shows(element) => Action::Read(element),
            SetAction::Read(_) => Action::Read(Value::NOTHING),
        };
        let SetOperation { client, key, invoked_us, ended_us, outcome, .. } = **it;
        let (version, is_update) = (None, false);
        Operation { client, key, action, version, is_update, invoked_us, ended_us, outcome }
    };
    Violation { reason, is_of_counter: false, window: operations.iter().map(row).collect() }
}
