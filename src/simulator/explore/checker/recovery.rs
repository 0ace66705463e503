//! Checks that a recovery keeps what it guarantees, and that lost nodes change nothing afterwards.
//!
//! A key is checked as if nothing had happened if every majority of its owners has a survivor, all
//! its requests had waited for a majority, and no disk has failed besides. Other keys with a lost
//! owner are excused. Requests to lost nodes are left out of the histories, so a value of theirs
//! that turns up is a phantom.

use super::data_loss::Lost;
use super::{Checker, Invariant, RECOVERY_US, Violation};
use crate::explore::coverage::Feature;
use crate::scenario::{SentRequest, Statement};
use crate::world::World;
use bytes::Bytes;
use quorate_api::{Level, Operation, Outcome, Reply};
use quorate_config::Replication;
use quorate_protocol::{ClientTag, Node};
use std::collections::{BTreeMap, BTreeSet};

const HARMED: &str = "a recovery may have lost writes of the key";
const MIXED: &str = "a survivor may have met the lost nodes";

#[derive(Default)]
pub struct Recoveries {
    seen: usize,
    /// Keys with a request that did not wait for a majority. None: a scan, and so all keys.
    weak: BTreeSet<Option<Bytes>>,
    /// Keys with a lost owner that are still checked, until the recovery has ended.
    spared: BTreeSet<Bytes>,
    /// Open requests to lost nodes, and whether the node was fenced when each was sent.
    ignored: BTreeMap<ClientTag, bool>,
    /// The keys of all such requests.
    asked_of_lost: BTreeSet<Bytes>,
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
    pub(super) fn follow_recoveries(&mut self, world: &World) {
        if world.recoveries.named.is_empty() {
            return;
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
    }

    fn weigh_losses(&mut self, world: &World) {
        self.recoveries.busy_us = Some(world.now_us());
        let known = self.keys.keys().chain(self.sets.keys()).chain(self.linearizable.keys());
        for key in Vec::from_iter(known.cloned()) {
            let (owners, weak) = (world.owners(&key), &self.recoveries.weak);
            let lost = owners.iter().filter(|id| world.has_lost(**id)).count();
            let is_weak = weak.contains(&None) || weak.contains(&Some(key.clone()));
            let is_strict = !self.config.cluster.replication.sloppy;
            if lost == 0 && is_strict {
                continue;
            }
            let is_paxos = self.config.cluster.is_linearizable(&key);
            let is_spared = lost <= owners.len() / 2
                && (is_paxos || is_strict && !is_weak)
                && self.has_whole_disks(world);
            if self.tally.is_due("keys that have lost an owner", (!is_spared).then_some(HARMED)) {
                self.recoveries.spared.insert(key);
            } else {
                self.excuse(&key, HARMED);
            }
        }
    }

    fn has_whole_disks(&self, world: &World) -> bool {
        let all = Vec::from_iter(world.ids());
        self.data_loss.with_rebuilds(&all, 0, &Replication::default()) == Lost::default()
            && self.data_loss.ever(&all) == 0
    }

    /// Must follow the statement's entry in `data_loss`.
    pub(super) fn note_further_losses(&mut self, world: &World, statement: &Statement) {
        let mut harmed = BTreeMap::new();
        if !world.is_recovering() {
            self.recoveries.spared.clear();
        } else if !self.has_whole_disks(world) {
            harmed.extend(
                std::mem::take(&mut self.recoveries.spared).into_iter().map(|it| (it, HARMED)),
            );
        }
        // It has forgotten the recovery, and may read its data from the lost nodes.
        if let Statement::Start { node, options } = statement
            && options.empty
            && !world.has_lost(*node)
        {
            harmed.extend(self.recoveries.asked_of_lost.iter().map(|it| (it.clone(), MIXED)));
        }
        harmed.into_iter().for_each(|(key, why)| self.excuse(&key, why));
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
        if !is_scan && !members.all(|id| world.knows_recoveries(id)) {
            self.excuse(key, MIXED);
        }
        self.recoveries.asked_of_lost.extend((!is_scan).then(|| key.clone()));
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
        if let Some(was_fenced) = self.recoveries.ignored.remove(&sent.tag) {
            self.marks.extend(was_fenced.then_some("a fenced node was asked"));
            let text = format!("{node} is fenced, and has served #{}", sent.tag);
            let violation = Violation::new(Invariant::OneTopology, text);
            return if was_fenced && !has_failed { Err(violation) } else { Ok(true) };
        }
        let is_harmless = matches!(reply, Reply::Failed(it) if it.outcome() == Outcome::NotDone);
        if world.recoveries.all.is_empty() || world.knows_recoveries(node) || is_harmless {
            return Ok(false);
        }
        if !matches!(sent.request.operation, Operation::Scan(_)) {
            self.excuse(&sent.request.key, MIXED);
        }
        Ok(true)
    }
}
