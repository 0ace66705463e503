//! Reads copies and hints from a node's disk whenever they may have changed.

use super::recorder::{Draft, Recorder};
use super::trace::{Kind, Moment, Replica, Tone, clipped, quoted};
use super::versions::Reader;
use crate::world::World;
use bytes::Bytes;
use quorate_protocol::Ticket;
use quorate_protocol::watch::{Holding, place_of};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::{BTreeMap, VecDeque};

/// A node and a storage key.
type Place = (NodeId, Bytes);
type Content = Result<Option<Bytes>, String>;

#[derive(Default)]
pub(super) struct Disks {
    /// All that a node has ever tried to write for the page's keys, as it was last read.
    contents: BTreeMap<Place, Content>,
    /// The latest decision that has changed each record.
    pub decisions: BTreeMap<Place, Option<Moment>>,
    /// The saves of each node, which end in their order, with their causes.
    saves: BTreeMap<NodeId, VecDeque<(Bytes, Option<Moment>)>>,
    reads: BTreeMap<(NodeId, Ticket), Option<Moment>>,
    /// By node and client's key: the latest change of its copy.
    changes: BTreeMap<(NodeId, Bytes), Option<Moment>>,
    /// By holder, the node that it is for, and key: when it was stored.
    hints: BTreeMap<(NodeId, NodeId, Bytes), Option<Moment>>,
}

impl Disks {
    pub fn begin_read(&mut self, node: NodeId, ticket: Ticket, cause: Option<Moment>) {
        self.reads.insert((node, ticket), cause);
    }

    pub fn end_read(&mut self, node: NodeId, ticket: Ticket) -> Option<Moment> {
        self.reads.remove(&(node, ticket)).flatten()
    }

    pub fn latest_change(&self, node: NodeId, key: &Bytes) -> Option<Moment> {
        *self.changes.get(&(node, key.clone()))?
    }

    /// Whether the node's copy of the key has reached its disk in this event.
    pub fn is_save(&self, node: NodeId, key: Option<&Bytes>, moment: Moment) -> bool {
        key.and_then(|key| self.latest_change(node, key)) == Some(moment)
    }

    /// None: there is no such hint.
    pub fn hint(&self, holder: NodeId, to: NodeId, key: &Bytes) -> Option<Option<Moment>> {
        self.hints.get(&(holder, to, key.clone())).copied()
    }
}

impl Recorder {
    pub(super) fn begin_save(
        &mut self,
        world: &World,
        node: NodeId,
        storage_key: &Bytes,
        is_removal: bool,
    ) {
        let place = (node, storage_key.clone());
        let holding = Holding::at(storage_key).filter(|it| self.keys.contains_key(it.key()));
        if let Some(Holding::Record(key)) = holding.as_ref().filter(|_| is_removal) {
            // An owner removes a record only once later reads owe nothing to its writes.
            if world.owners(key).contains(&node) {
                self.calls.acknowledged.remove(key);
            }
            self.disks.decisions.remove(&place);
        }
        let cause = match holding {
            Some(Holding::Record(_) | Holding::StandIn(_)) if !is_removal => {
                self.disks.decisions.get(&place).copied().flatten()
            }
            Some(_) => self.cause(),
            None => None,
        };
        if holding.is_some() {
            self.disks.contents.entry(place).or_insert(Ok(None));
        }
        self.disks.saves.entry(node).or_default().push_back((storage_key.clone(), cause));
    }

    /// The oldest save of a node has ended. Returns the event that its next step follows from.
    pub(super) fn saved(
        &mut self,
        world: &World,
        node: NodeId,
        result: &Result<(), String>,
    ) -> Option<Moment> {
        let (storage_key, cause) = self.disks.saves.get_mut(&node)?.pop_front()?;
        let key = Holding::at(&storage_key).map(|it| it.key().clone());
        let Err(error) = result else {
            let change = self.look(world, (node, storage_key), cause, false);
            return change.or_else(|| self.disks.latest_change(node, &key?));
        };
        let key = key.filter(|it| self.keys.contains_key(it))?;
        let label = format!("{node} cannot save {}", quoted(&key));
        let says = format!("{label}: {}.", clipped(error, 400));
        let draft = Draft::new(Kind::Copy, node, label, says);
        self.add(Draft { causes: vec![cause], key: Some(key), tone: Some(Tone::Warn), ..draft })
    }

    /// A node has stored streamed blocks, without a save for each record.
    pub fn loaded(&mut self, world: &World, node: NodeId) {
        let label = format!("{node} loads blocks");
        let says = format!("{node} writes the records of some blocks straight into a table.");
        let load = self.add(Draft::new(Kind::Membership, node, label, says));
        for key in Vec::from_iter(self.keys.keys().cloned()) {
            let place = (node, place_of(world.routing(), &key));
            self.disks.contents.entry(place.clone()).or_insert(Ok(None));
            self.look(world, place, load, false);
        }
    }

    /// After a crash.
    pub fn review_disk(&mut self, world: &World, node: NodeId) {
        self.review_disk_after(world, node, self.faults.latest_of(node));
    }

    /// After a fault that may have changed anything on a disk.
    pub(super) fn review_disk_after(&mut self, world: &World, node: NodeId, fault: Option<Moment>) {
        let all = self.disks.contents.range((node, Bytes::new())..).map(|it| it.0);
        let places = Vec::from_iter(all.take_while(|it| it.0 == node).cloned());
        for place in places {
            self.look(world, place, fault, true);
        }
    }

    /// The process has ended, and with it all that it was waiting for.
    pub(super) fn forget_saves(&mut self, node: NodeId) {
        self.disks.saves.remove(&node);
    }

    fn look(
        &mut self,
        world: &World,
        place: Place,
        cause: Option<Moment>,
        is_fault: bool,
    ) -> Option<Moment> {
        let known = self.disks.contents.get_mut(&place)?;
        let (node, holding) = (place.0, Holding::at(&place.1)?);
        let content = world.disk(node).ok()?.get(&place.1).map_err(|error| error.to_string());
        if std::mem::replace(known, content.clone()) == content {
            return None;
        }
        let draft = Draft {
            causes: vec![cause],
            key: Some(holding.key().clone()),
            tone: is_fault.then_some(Tone::Warn),
            ..Draft::new(Kind::Copy, node, String::new(), String::new())
        };
        match holding {
            Holding::Hint(to, key) => {
                self.hint_changes((node, to, key), content != Ok(None), draft)
            }
            _ => self.copy_changes(world, (node, &holding), content, draft),
        }
    }

    fn copy_changes(
        &mut self,
        world: &World,
        (node, holding): (NodeId, &Holding),
        content: Content,
        mut draft: Draft,
    ) -> Option<Moment> {
        let (key, is_fault) = (holding.key(), draft.tone.is_some());
        let (reader, name) = (Reader::new(world, &self.origins, key), quoted(key));
        let decode = |bytes| Record::decode(bytes).map_err(|error| error.to_string());
        let replica = match content.and_then(|it| it.map(decode).transpose()) {
            Ok(Some(record)) => {
                let (values, replica) = (reader.values(record.siblings()), reader.replica(&record));
                let (promised, accepted) = quorate_protocol::watch::ballots(&record);
                draft.label = match is_fault {
                    true => format!("{node} is left with {values}"),
                    false if reader.resolver.is_none() && promised != accepted => {
                        format!("{node} saves its promise")
                    }
                    false => format!("{node} saves {values}"),
                };
                let remark = if replica.remark.is_empty() { "" } else { "; " };
                let versions = reader.versions(record.siblings());
                draft.says = format!(
                    "For {name}, the disk of {node} now has {versions}{remark}{}.",
                    replica.remark
                );
                Some(replica)
            }
            Ok(None) => {
                let (verb, why) = match holding {
                    _ if is_fault => ("loses", "a fault has taken it"),
                    Holding::StandIn(_) => ("removes", "it no longer stands in for an owner"),
                    _ if !world.owners(key).contains(&node) => {
                        draft.causes.push(self.members.epoch);
                        ("removes", "it no longer owns the key")
                    }
                    _ => ("removes", "it is no longer needed"),
                };
                draft.label = format!("{node} {verb} its copy of {name}");
                draft.says = format!("The disk of {node} no longer has a copy of {name}: {why}.");
                None
            }
            Err(error) => {
                draft.label = format!("{node}'s copy of {name} is damaged");
                draft.says = format!("{node} cannot read its copy of {name}: {error}.");
                Some(Replica { versions: Vec::new(), remark: "damaged".into() })
            }
        };
        let cause = draft.causes.first().copied().flatten();
        draft.request = cause.and_then(|it| self.trace.events[it].request);
        let moment = self.add(draft);
        self.disks.changes.insert((node, key.clone()), moment);
        let versions = replica.iter().flat_map(|it| &it.versions).filter(|_| moment.is_some());
        self.bytes += versions.map(|it| it.value.len() + it.stamp.len()).sum::<usize>();
        let (now, shown) = (self.now(), &mut self.trace.keys[self.keys[key]]);
        let tracks = if let Holding::StandIn(_) = holding {
            &mut shown.stand_ins
        } else {
            &mut shown.copies
        };
        tracks.entry(node.0).or_default().set(now, replica);
        moment
    }

    fn hint_changes(
        &mut self,
        hint: (NodeId, NodeId, Bytes),
        exists: bool,
        mut draft: Draft,
    ) -> Option<Moment> {
        let ((node, to, _), key) = (hint.clone(), self.keys[&hint.2]);
        let (name, stored) = (quoted(&hint.2), self.disks.hints.get(&hint).copied());
        if exists == stored.is_some() {
            return None;
        }
        draft.kind = Kind::Repair;
        draft.causes.push(stored.unwrap_or_else(|| self.unconfirmed_write(&hint)));
        (draft.label, draft.says) = match exists {
            true => (
                format!("{node} saves a hint for {to}"),
                format!(
                    "{to} may have missed a write of {name}, so {node} saves a hint. It names only \
                     the key: {node} will repair {to} from the other owners."
                ),
            ),
            false if draft.tone.is_some() => (
                format!("{node} loses its hint for {to}"),
                format!("A fault has taken the hint that {to} may lack {name}."),
            ),
            false => (
                format!("{node} removes its hint for {to}"),
                format!("{node} is done with the hint that {to} may lack {name}, and removes it."),
            ),
        };
        let (moment, now) = (self.add(draft), self.now());
        let mut pairs = self.trace.keys[key].hints.last().cloned().unwrap_or_default();
        let count = self.node(node).hints.last().copied().unwrap_or(0);
        self.node(node).hints.set(now, if exists { count + 1 } else { count - 1 });
        if exists {
            pairs.push((node, to));
            self.disks.hints.insert(hint, moment);
        } else {
            pairs.retain(|it| *it != (node, to));
            self.disks.hints.remove(&hint);
        }
        self.trace.keys[key].hints.set(now, pairs);
        moment
    }

    /// The latest write through the holder of a hint that the other node has not acknowledged.
    fn unconfirmed_write(&self, (holder, to, key): &(NodeId, NodeId, Bytes)) -> Option<Moment> {
        let mut all = self.calls.all.iter().zip(&self.trace.requests).rev();
        let (call, _) = all.find(|(call, shown)| {
            let has_stored = shown.answers.iter().any(|it| it.node == *to && it.is_ack);
            call.is_write && call.request.node == *holder && call.request.key == key && !has_stored
        })?;
        call.sent
    }
}
