//! Checks that a recovery keeps what it guarantees, and that lost nodes change nothing afterwards.
//!
//! When it ends, the owners of each key must have all that any survivor had when it began.
//!
//! Besides, a key is checked as if nothing had happened if every majority of its owners has a
//! survivor, all its requests had waited for a majority, and no disk has failed. The histories of
//! other keys with a lost owner are cut. Requests to lost nodes are left out of the histories, so a
//! value of theirs that turns up is a phantom, unless a survivor may have met them.

use super::cuts::FOR_GOOD;
use super::data_loss::Lost;
use super::records::{accepted, stored};
use super::{Checker, Invariant, NEVER_US, RECOVERY_US, Violation, has_result};
use crate::explore::coverage::Feature;
use crate::explore::excuses::{Check, Excuse, first};
use crate::scenario::{SentRequest, Statement};
use crate::world::World;
use bytes::Bytes;
use quorate_api::{Level, Operation, Outcome, Reply};
use quorate_config::Replication;
use quorate_protocol::{ClientTag, Node};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub struct Recoveries {
    seen: usize,
    /// Keys with a request that did not wait for a majority. None: a scan, and so all keys.
    weak: BTreeSet<Option<Bytes>>,
    /// Keys with a lost owner that are still checked, until the recovery has ended.
    spared: BTreeSet<Bytes>,
    /// Open requests to lost nodes, and whether the node was fenced when each was sent.
    ignored: BTreeMap<ClientTag, bool>,
    /// The keys of which lost nodes may have more than the survivors, and the writes among those
    /// requests that no history has yet.
    left_behind: BTreeMap<Bytes, Vec<SentRequest>>,
    /// What each survivor had of the keys with a lost owner, and when.
    kept: BTreeMap<Bytes, Vec<(NodeId, Record, u64)>>,
    /// When a recovery was last in progress.
    busy_us: Option<u64>,
}

impl Recoveries {
    /// Whether requests may have failed because nodes were being shut out.
    pub fn has_disturbed_since(&self, since_us: u64) -> bool {
        self.busy_us.is_some_and(|us| since_us <= us + RECOVERY_US)
    }
}

impl Checker {
    pub(super) fn follow_recoveries(&mut self, world: &World) -> Result<(), Violation> {
        if !world.recoveries.is_ordered {
            return Ok(());
        }
        if self.recoveries.seen < world.recoveries.all.len() {
            self.recoveries.seen = world.recoveries.all.len();
            self.tally.features.insert(Feature::Recovery);
            self.marks.insert("a cluster has recovered");
            self.weigh_losses(world);
        }
        if self.events.is_multiple_of(16) && world.is_recovering() {
            self.recoveries.busy_us = Some(world.now_us());
        }
        if !self.recoveries.kept.is_empty() && !world.is_moving() {
            for (key, kept) in std::mem::take(&mut self.recoveries.kept) {
                self.check_kept(world, &key, &kept)?;
            }
        }
        Ok(())
    }

    fn check_kept(
        &mut self,
        world: &World,
        key: &Bytes,
        kept: &[(NodeId, Record, u64)],
    ) -> Result<(), Violation> {
        let since_us = kept.iter().map(|it| it.2).min().unwrap_or(world.now_us());
        let mut survivors = world.ids().filter(|id| !world.has_lost(*id));
        let has_lost = |id| self.data_loss.since(id, since_us) || self.data_loss.is_given_up(id);
        let excuse = first([
            (Excuse::Split, world.recoveries.has_split),
            (Excuse::Dropped, self.keyspaces.was_purged(key)),
            (Excuse::LostCopies, survivors.any(has_lost)),
        ]);
        if !self.tally.is_due(Check::RecoveredKeys, excuse) {
            return Ok(());
        }
        let held =
            Vec::from_iter(world.owners(key).iter().filter_map(|it| stored(world, *it, key)));
        let is_kept = |record: &Record| match self.config.cluster.is_linearizable(key) {
            true => held.iter().map(accepted).max().unwrap_or_default() >= accepted(record),
            false => {
                let resolver = self.resolver(key);
                let all = held.iter().cloned().reduce(|all, it| resolver.merge(&all, &it));
                all.is_some_and(|all| resolver.merge(&all, record) == all)
            }
        };
        // A survivor that was given up later has taken its copy along.
        let Some((id, ..)) = kept.iter().find(|it| !world.has_lost(it.0) && !is_kept(&it.1)) else {
            return Ok(());
        };
        let text = format!("a recovery has lost what {id} had of `{}`", key.escape_ascii());
        Err(Violation::new(Invariant::Durability, text))
    }

    fn weigh_losses(&mut self, world: &World) {
        self.recoveries.busy_us = Some(world.now_us());
        let known = self.keys.keys().chain(self.sets.keys()).chain(self.linearizable.keys());
        for key in Vec::from_iter(known.cloned()) {
            if world.recoveries.has_split {
                self.cut(world, &key, Excuse::Split, FOR_GOOD);
                continue;
            }
            let (owners, weak) = (world.owners(&key), &self.recoveries.weak);
            let lost = owners.iter().filter(|id| world.has_lost(**id)).count();
            let is_weak = weak.contains(&None) || weak.contains(&Some(key.clone()));
            let is_paxos = self.config.cluster.is_linearizable(&key);
            let is_strict = is_paxos || !self.config.cluster.replication.sloppy;
            if lost == 0 && is_strict {
                continue;
            }
            let is_spared = match is_paxos {
                true => self.lost_votes(world, &key).is_none(),
                false => {
                    lost <= owners.len() / 2 && is_strict && !is_weak && self.has_whole_disks(world)
                }
            };
            if lost > 0 {
                let survivors = world.ids().filter(|id| world.has_member(*id));
                let copy = |id| Some((id, stored(world, id, &key)?, world.now_us()));
                let kept = Vec::from_iter(survivors.filter_map(copy));
                self.recoveries.kept.entry(key.clone()).or_default().extend(kept);
            }
            if !is_spared {
                self.harm(world, key);
            } else if !is_paxos {
                self.recoveries.spared.insert(key);
            }
        }
    }

    fn harm(&mut self, world: &World, key: Bytes) {
        self.cut(world, &key, Excuse::Recovery, 0);
        self.recoveries.left_behind.entry(key).or_default();
    }

    /// From now on, the survivors may have anything that the lost nodes have of a key.
    fn mix(&mut self, world: &World, key: &Bytes) {
        self.cut(world, key, Excuse::LostNodes, 0);
        let writes = self.recoveries.left_behind.get_mut(key).map(std::mem::take);
        if self.config.cluster.is_linearizable(key) {
            return;
        }
        for sent in writes.into_iter().flatten() {
            self.record(world, &sent);
            let history = self.keys.get_mut(key).and_then(|it| it.writes.last_mut());
            history
                .filter(|it| it.tag == sent.tag)
                .into_iter()
                .for_each(|it| it.ends_us = NEVER_US);
        }
    }

    fn has_whole_disks(&self, world: &World) -> bool {
        let all = Vec::from_iter(world.ids());
        self.data_loss.with_rebuilds(&all, 0, &Replication::default()) == Lost::default()
            && self.data_loss.ever(&all) == 0
    }

    /// Must follow the statement's entry in `data_loss`.
    pub(super) fn note_further_losses(&mut self, world: &World, statement: &Statement) {
        if !world.is_recovering() {
            self.recoveries.spared.clear();
        } else if !self.has_whole_disks(world) {
            std::mem::take(&mut self.recoveries.spared)
                .into_iter()
                .for_each(|it| self.harm(world, it));
        }
        // It has forgotten the recovery, and may read its data from the lost nodes.
        if let Statement::Start { node, options } = statement
            && options.empty
            && !world.has_lost(*node)
        {
            let keys = Vec::from_iter(self.recoveries.left_behind.keys().cloned());
            keys.iter().for_each(|key| self.mix(world, key));
        }
    }

    /// Returns whether the request stays out of the histories.
    pub(super) fn is_for_lost_node(&mut self, world: &World, sent: &SentRequest) -> bool {
        let (node, key) = (sent.request.node, &sent.request.key);
        let is_scan = matches!(sent.request.operation, Operation::Scan(_));
        let level = self.claim(&self.in_keyspace(sent)).level;
        if ![Level::Quorum, Level::All, Level::EachQuorum].contains(&level) {
            self.recoveries.weak.insert((!is_scan).then(|| key.clone()));
        }
        if !world.has_lost(node) {
            return false;
        }
        let mut members =
            world.ids().filter(|id| !world.has_removed(*id) && world.boot_of(*id).is_some());
        if !is_scan {
            let write = (!sent.request.operation.is_read()).then(|| sent.clone());
            self.recoveries.left_behind.entry(key.clone()).or_default().extend(write);
            if !members.all(|id| world.knows_recoveries(id)) {
                self.mix(world, key);
            }
        }
        self.recoveries.ignored.insert(sent.tag, world.node(node).is_some_and(Node::is_fenced));
        true
    }

    /// Returns whether the reply stays out of the histories.
    pub(super) fn is_from_lost_side(
        &mut self,
        world: &World,
        sent: &SentRequest,
        reply: &Reply,
    ) -> Result<bool, Violation> {
        let node = sent.request.node;
        let has_failed = matches!(reply, Reply::Failed(_));
        let is_harmless = matches!(reply, Reply::Failed(it) if it.outcome() == Outcome::NotDone);
        if let Some(was_fenced) = self.recoveries.ignored.remove(&sent.tag) {
            if let Some(writes) = self.recoveries.left_behind.get_mut(&sent.request.key) {
                writes.retain(|it| it.tag != sent.tag || !is_harmless);
            }
            self.marks.extend(was_fenced.then_some("a fenced node was asked"));
            if has_result(reply) {
                self.leave_out(sent, Excuse::LostNodes);
            }
            let text = format!("{node} is fenced, and has served #{}", sent.tag);
            let violation = Violation::new(Invariant::OneTopology, text);
            return if was_fenced && !has_failed { Err(violation) } else { Ok(true) };
        }
        if world.recoveries.all.is_empty() || world.knows_recoveries(node) || is_harmless {
            return Ok(false);
        }
        if !matches!(sent.request.operation, Operation::Scan(_)) {
            self.mix(world, &sent.request.key);
        }
        if has_result(reply) {
            self.leave_out(sent, Excuse::LostNodes);
        }
        Ok(true)
    }
}
