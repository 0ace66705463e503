//! Checks each read of a set with the set checker. A write counts as acknowledged only if the read
//! must meet one of its copies.

use super::{Checker, Invariant, Violation, has_handed_back};
use crate::scenario::SentRequest;
use crate::world::World;
use bytes::Bytes;
use quorate_api::{Operation, Reply};
use quorate_checks::sets::{SetAction, SetOperation, check};
use quorate_checks::{Names, Outcome, Value};
use quorate_protocol::ClientTag;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::SetChange;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub struct SetHistory {
    writes: BTreeMap<ClientTag, Write>,
    /// The latest read that has returned each context.
    reads: BTreeMap<Bytes, View>,
    /// The token of each pure add without a context, and its elements. It covers no others.
    own_tokens: BTreeMap<Bytes, Vec<String>>,
    /// Every element that was ever added.
    elements: BTreeSet<String>,
    pub owners: BTreeSet<NodeId>,
}

/// A read: when it began, and how many owners it has asked.
#[derive(Clone, Copy)]
struct View {
    tag: ClientTag,
    at_us: u64,
    replicas: usize,
}

struct Write {
    sent: SentRequest,
    /// The read that decides what it removes.
    view: View,
    /// None: it has no certain outcome. Otherwise its time, and its copies on owners.
    acknowledged: Option<(u64, usize)>,
}

fn value(element: &str) -> Value {
    Value::of(format!(".{element}").as_bytes())
}

impl SetHistory {
    /// Any copy of any write so far may be lost.
    pub fn void(&mut self) {
        self.writes.values_mut().flat_map(|it| &mut it.acknowledged).for_each(|it| it.1 = 0);
    }

    /// A record may replace the elements so far with these.
    pub fn replace(&mut self, sent: &SentRequest, elements: Vec<String>) {
        let mut change = SetChange::add(elements);
        change.remove.extend(self.elements.iter().cloned());
        self.elements.extend(change.add.iter().cloned());
        let mut sent = SentRequest { context: None, ..sent.clone() };
        sent.request.operation = Operation::Set(change);
        let view = View { tag: sent.tag, at_us: sent.at_us, replicas: 0 };
        self.writes.insert(sent.tag, Write { sent, view, acknowledged: None });
    }
}

impl Checker {
    pub(super) fn set_request(&mut self, sent: &SentRequest) {
        if sent.request.operation.is_read() {
            return;
        }
        self.read_at_all.remove(&sent.request.key);
        let reads_first = sent.context.is_none() && !self.config.cluster.replication.sloppy;
        let needed = self.claim(sent).level.needed(self.config.cluster.replication.n);
        let own = View {
            tag: sent.tag,
            at_us: sent.at_us,
            replicas: if reads_first { needed } else { 0 },
        };
        let history = self.sets.entry(sent.request.key.clone()).or_default();
        let view =
            sent.context.as_ref().and_then(|it| history.reads.get(it)).copied().unwrap_or(own);
        if let Operation::Set(change) = &sent.request.operation {
            history.elements.extend(change.add.iter().cloned());
        }
        history.writes.insert(sent.tag, Write { sent: sent.clone(), view, acknowledged: None });
    }

    pub(super) fn set_reply(
        &mut self,
        world: &World,
        sent: &SentRequest,
        reply: &Reply,
    ) -> Result<(), Violation> {
        let (key, sloppy) = (&sent.request.key, self.config.cluster.replication.sloppy);
        let needed = if self.doubt(world, sent).is_some() { 0 } else { self.needed(world, sent) };
        let is_last = self.must_succeed(world, sent) && (!sloppy || has_handed_back(world));
        let history = self.sets.entry(key.clone()).or_default();
        history.owners.extend(world.ids().filter(|id| sloppy || world.owners(key).contains(id)));
        match reply {
            Reply::Written { stand_ins, context } => {
                if let (Operation::Set(change), None) = (&sent.request.operation, &sent.context)
                    && change.remove.is_empty()
                {
                    history.own_tokens.insert(context.clone(), change.add.clone());
                }
                let copies = needed.saturating_sub(if sloppy { *stand_ins as usize } else { 0 });
                let write = history.writes.entry(sent.tag);
                write.and_modify(|it| it.acknowledged = Some((world.now_us(), copies)));
                Ok(())
            }
            Reply::Failed(failure) => {
                if failure.outcome() == quorate_api::Outcome::NotDone {
                    history.writes.remove(&sent.tag);
                }
                Ok(())
            }
            // A set refuses increments.
            Reply::Sum(_) => Ok(()),
            Reply::Read(answer) => {
                let view = View {
                    tag: sent.tag,
                    at_us: sent.at_us,
                    replicas: if sloppy && !is_last { 0 } else { needed },
                };
                history.reads.insert(answer.context.clone(), view);
                self.read_at_all.extend(is_last.then(|| key.clone()));
                let no_set = || Violation::new(Invariant::NoPhantoms, format!("{key:?} is no set"));
                let elements = answer.elements().ok_or_else(no_set)?;
                self.marks.extend((!elements.is_empty()).then_some("a set was read"));
                self.check_set(world, sent, view, &elements)
            }
        }
    }

    /// The writes of a key, as far as a read can rely on them.
    fn set_writes(&self, world: &World, key: &Bytes, view: View) -> Vec<SetOperation> {
        let (history, n) = (&self.sets[key], world.owners(key).len());
        let owners = Vec::from_iter(history.owners.iter().copied());
        let replication = &self.replication(world, key);
        let meets = |write: &Write, View { tag, replicas, .. }: View| {
            let lost = self.data_loss.with_rebuilds(&owners, write.sent.at_us, replication);
            let known = (&self.claims, &self.data_loss, &owners[..]);
            let by_level =
                super::levels::meet(world, known, (write.sent.tag, write.sent.at_us), tag);
            let copies = write.acknowledged.map_or(0, |(_, copies)| copies);
            copies > 0 && replicas > 0 && by_level.unwrap_or(lost.left(copies, n) + replicas > n)
        };
        let (mut all, everything) = (Vec::new(), Vec::from_iter(history.elements.iter().cloned()));
        for write in history.writes.values() {
            let mut push = |action, invoked_us, is_certain| {
                let outcome = if is_certain { Outcome::Done } else { Outcome::Unknown };
                let ended_us = write.acknowledged.map_or(invoked_us, |it| it.0);
                let client = write.sent.tag as u32;
                all.push(SetOperation { client, key: 0, action, invoked_us, ended_us, outcome });
            };
            let (added, removed) = match &write.sent.request.operation {
                Operation::Set(change) => (&change.add[..], &change.remove),
                Operation::Delete => (&[][..], &everything),
                _ => continue,
            };
            let is_met = meets(write, view);
            added.iter().for_each(|it| push(SetAction::Add(value(it)), write.sent.at_us, is_met));
            let covered = write.sent.context.as_ref().and_then(|it| history.own_tokens.get(it));
            for element in removed.iter().filter(|it| covered.is_none_or(|own| own.contains(it))) {
                let mut adds = history.writes.values().filter(|it| {
                    let operation = &it.sent.request.operation;
                    matches!(operation, Operation::Set(it) if it.add.contains(element))
                });
                let is_later =
                    |add: &Write| write.acknowledged.is_some_and(|it| it.0 < add.sent.at_us);
                if adds.clone().all(is_later) {
                    continue;
                }
                let saw_all = adds.all(|it| it.sent.tag > write.sent.tag || meets(it, write.view));
                push(SetAction::Remove(value(element)), write.view.at_us, is_met && saw_all);
            }
        }
        all
    }

    fn check_set(
        &self,
        world: &World,
        sent: &SentRequest,
        view: View,
        elements: &[String],
    ) -> Result<(), Violation> {
        let key = &sent.request.key;
        let mut all = self.set_writes(world, key, view);
        all.push(SetOperation {
            client: sent.tag as u32,
            key: 0,
            action: SetAction::Read(elements.iter().map(|it| value(it)).collect()),
            invoked_us: sent.at_us,
            ended_us: world.now_us(),
            outcome: Outcome::Done,
        });
        let found = check(all);
        let phantom = found.no_phantoms.example.map(|it| (Invariant::NoPhantoms, it));
        let stale = found.fresh_reads.example.map(|it| (Invariant::Durability, it));
        let Some((invariant, example)) = phantom.or(stale) else { return Ok(()) };
        let name = |number| {
            let mut known = self.sets[key].elements.iter().chain(elements);
            known.find(|it| value(it) == number).map_or("nothing".to_string(), String::clone)
        };
        let timeline = example.timeline(&Names { value: &name, time: &|us| format!("{us} us") });
        Err(Violation::new(invariant, format!("set {key:?}: {}\n{timeline}", example.reason)))
    }
}
