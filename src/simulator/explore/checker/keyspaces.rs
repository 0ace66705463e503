//! Checks the creation and the drop of keyspaces, and then applies their rules to their keys.

use super::cuts::FOR_GOOD;
use super::{Checker, Invariant, VersionOrder, Violation, has_result};
use crate::explore::coverage::Feature;
use crate::explore::excuses::Excuse;
use crate::scenario::SentRequest;
use crate::world::{Setting, World};
use bytes::Bytes;
use quorate_api::keyspace::{Keyspace, Purge};
use quorate_api::{Failure, Level, Operation, Outcome, Reply};
use quorate_config::Replication;
use quorate_protocol::{ClientTag, Node, storage};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Attempt, Record, Resolver};
use std::collections::{BTreeMap, BTreeSet};

/// A fence that is this old in a healed cluster is stuck, unless writes have a long timeout.
const FENCE_US: u64 = 2_000_000;

#[derive(Default)]
pub struct Keyspaces {
    /// Requests without a reply.
    pub open: BTreeMap<ClientTag, SentRequest>,
    /// When some member last had each prefix fenced.
    fenced_us: BTreeMap<String, u64>,
    /// Those at which a scan may have to wait: they were fenced for a drop, or purged, or have a
    /// key that may need a repair.
    stop_scans: BTreeSet<String>,
    /// The epoch of the latest fence, and when it began.
    latest: (u64, u64),
    /// Requests that may have got the levels from before or after an alteration.
    pub altered: BTreeSet<ClientTag>,
    /// Of the agreement that the checker has followed.
    revision: u64,
    /// Whether that agreement is about to delete values.
    deletes_values: bool,
    /// Each with its time.
    pub purges: Vec<(Purge, u64)>,
    /// The levels of nodes whose files have changed.
    pub edited: BTreeMap<NodeId, Replication>,
}

impl Keyspaces {
    pub fn was_fenced(&self, sent: &SentRequest) -> bool {
        let mut since = self.fenced_us.iter().filter(|(_, us)| **us >= sent.at_us);
        let subject = sent.request.operation.subject(&sent.request.key);
        let is_scan = matches!(sent.request.operation, Operation::Scan(_));
        let is_wider = |prefix: &String| {
            is_scan && prefix.as_bytes().starts_with(subject) && self.stop_scans.contains(prefix)
        };
        since.any(|(prefix, _)| subject.starts_with(prefix.as_bytes()) || is_wider(prefix))
    }

    /// Such a read may belong to the key's history before the purge.
    pub fn overlaps_purge(&self, sent: &SentRequest, key: &[u8]) -> bool {
        self.purges.iter().any(|(purge, at_us)| sent.at_us <= *at_us && purge.covers(key))
    }

    pub fn was_purged(&self, key: &[u8]) -> bool {
        self.purges.iter().any(|it| it.0.covers(key))
    }
}

impl Checker {
    pub(super) fn resolver(&self, key: &[u8]) -> Box<dyn Resolver> {
        self.config.cluster.conflict_of(key).build()
    }

    pub(super) fn order(&self, key: &[u8]) -> VersionOrder {
        VersionOrder::of(self.config.cluster.conflict_of(key))
    }

    pub(super) fn is_set(&self, key: &[u8]) -> bool {
        !self.config.cluster.is_linearizable(key) && self.resolver(key).is_set()
    }

    /// Whether a silent owner cannot be replaced by another one.
    pub(super) fn has_one_attempt(&self, key: &[u8]) -> bool {
        let resolver = self.resolver(key);
        resolver.needs_record() && resolver.attempted(Attempt::default()).is_none()
    }

    /// Whether a read returns only the newest sibling.
    pub(super) fn hides_siblings(&self, sent: &SentRequest) -> bool {
        let key = &sent.request.key;
        let asks = sent.request.operation == Operation::GetNewest;
        self.order(key) == VersionOrder::Siblings
            && (asks || !self.resolver(key).keeps_concurrent())
    }

    pub(super) fn in_keyspace(&self, sent: &SentRequest) -> SentRequest {
        let mut sent = sent.clone();
        // Only a linearizable key tells its new number.
        if let Operation::Sum(by) = sent.request.operation
            && !self.is_linearizable(&sent)
        {
            sent.request.operation = Operation::Increment(by);
        }
        SentRequest { request: sent.request.in_keyspace(&self.config.cluster.keyspaces), ..sent }
    }

    /// The levels on which a key's clients may rely.
    pub(super) fn replication(&self, world: &World, key: &[u8]) -> Replication {
        let mut levels = self.config.cluster.replication.clone();
        // No node need have heard of another's.
        if world.files.levels_differ() {
            (levels.r, levels.w) = (Level::Quorum, Level::Quorum);
        }
        if let Some(own) = Keyspace::of(key, &self.config.cluster.keyspaces) {
            (levels.r, levels.w) = (own.r.unwrap_or(levels.r), own.w.unwrap_or(levels.w));
        }
        levels
    }

    pub(super) fn follow_files(&mut self, world: &World) {
        self.members_change |= !world.files.orders.is_empty();
        for edit in &world.files.applied {
            match edit.setting {
                Setting::Sync(weaker) => self.data_loss.durability = weaker,
                Setting::R(_) | Setting::W(_) => {
                    self.keyspaces
                        .edited
                        .insert(edit.node, world.replication_of(edit.node).clone());
                }
                Setting::Keyspace(_) => self.members_change = true,
            }
        }
    }

    /// The keys of a new or dropped keyspace begin a new history, with the requests that are still
    /// open. So a write from before that turns up later is a phantom.
    pub(super) fn follow_keyspaces(&mut self, world: &World) -> Result<(), Violation> {
        if !self.members_change {
            return Ok(());
        }
        self.note_fences(world);
        let Some(agreed) =
            world.agreement.as_ref().filter(|it| it.revision != self.keyspaces.revision)
        else {
            return Ok(());
        };
        self.keyspaces.revision = agreed.revision;
        let is_cancelled = agreed.creation.iter().any(|it| it.is_cancelled)
            || agreed.dropping.iter().any(|it| it.is_cancelled);
        self.tally.features.extend(is_cancelled.then_some(Feature::Cancel));
        let fence = agreed.dropping.as_ref().filter(|it| it.obstacle.is_none());
        let deletes = fence.is_some_and(|it| it.deletes_data);
        let has_deleted = std::mem::replace(&mut self.keyspaces.deletes_values, deletes);
        let purge =
            agreed.purges.last().filter(|it| self.keyspaces.purges.iter().all(|old| old.0 != **it));
        self.keyspaces.purges.extend(purge.map(|it| (it.clone(), world.now_us())));
        let (before, after) = (self.config.cluster.keyspaces.clone(), world.keyspaces());
        let prefix =
            |key: &[u8], all: &[Keyspace]| Keyspace::of(key, all).map(|it| it.prefix.len());
        let moves = |key: &[u8]| prefix(key, &before) != prefix(key, after);
        if !has_deleted && !world.recoveries.has_split {
            self.check_unused(world, moves, purge.is_some())?;
        }
        self.config.cluster.keyspaces = after.to_vec();
        if after.len() > before.len() {
            self.marks.insert("a keyspace was created");
            self.marks.extend(purge.map(|_| "a keyspace was created over tombstones"));
        } else if after.len() < before.len() {
            self.marks.insert("a keyspace was dropped");
            self.tally.features.insert(Feature::Drop);
        }
        self.follow_alterations(&before, after);
        self.rollbacks.forget(moves);
        self.keys.retain(|key, _| !moves(key));
        self.sets.retain(|key, _| !moves(key));
        self.linearizable.close(moves);
        let open = self.keyspaces.open.values().filter(|it| moves(&it.request.key));
        Vec::from_iter(open.cloned()).iter().for_each(|sent| self.record(world, sent));
        Ok(())
    }

    /// Fails if a member stores a key that `moves` to another keyspace. With a purge, only a value
    /// counts.
    fn check_unused(
        &self,
        world: &World,
        moves: impl Fn(&[u8]) -> bool,
        is_purged: bool,
    ) -> Result<(), Violation> {
        let known = self.keys.keys().chain(self.sets.keys()).chain(self.linearizable.keys());
        for key in known.filter(|key| moves(key) && self.cuts.now(key).is_none()) {
            let lasts = |record: Record| match self.config.cluster.is_linearizable(key) {
                true => record.ends_at_ms().is_none(),
                false => !self.resolver(key).answer(&record, u64::MAX).values.is_empty(),
            };
            let counts = |stored: Bytes| !is_purged || Record::decode(stored).is_ok_and(lasts);
            let has = |id, place: &[u8]| {
                world.disk(id).is_ok_and(|it| it.get(place).ok().flatten().is_some_and(counts))
            };
            // A corrupt disk may have lost a tombstone or a removal after its search.
            let is_sound = |id: &NodeId| self.data_loss.of(&[*id], world.now_us()).unnoticed == 0;
            let mut members = world.ids().filter(|id| world.has_member(*id) && is_sound(id));
            let place = world.storage_key(key);
            if let Some(id) =
                members.find(|id| has(*id, &place) || has(*id, &storage::copy_key(&place)))
            {
                let text = format!("{key:?} has another keyspace now, and {id} still stores it");
                return Err(Violation::new(Invariant::OneTopology, text));
            }
        }
        Ok(())
    }

    pub(super) fn note_fences(&mut self, world: &World) {
        let waiting =
            world.ids().filter(|id| world.node(*id).is_some_and(|it| it.awaits_keyspaces()));
        for keyspace in waiting.flat_map(|id| world.files.declared(id)) {
            self.keyspaces.fenced_us.insert(keyspace.prefix.clone(), world.now_us());
        }
        for node in world.ids().filter(|id| !world.has_lost(*id)).filter_map(|id| world.node(id)) {
            self.note_drop(world, node);
            let Some(creation) = node.agreement().and_then(|it| it.creation.as_ref()) else {
                continue;
            };
            if creation.obstacle.is_some() {
                self.marks.insert("a keyspace was refused");
                continue;
            }
            let prefix = &creation.keyspace.prefix;
            self.keyspaces.fenced_us.insert(prefix.clone(), world.now_us());
            if !self.keyspaces.stop_scans.contains(prefix) && self.has_key_in(prefix) {
                self.keyspaces.stop_scans.insert(prefix.clone());
            }
            if node.epoch() > self.keyspaces.latest.0 {
                self.keyspaces.latest = (node.epoch(), world.now_us());
            }
        }
    }

    fn has_key_in(&self, prefix: &str) -> bool {
        let written = self.keys.iter().filter(|it| !it.1.writes.is_empty()).map(|it| it.0);
        let mut known = written.chain(self.linearizable.keys()).chain(self.sets.keys());
        known.any(|key| key.starts_with(prefix.as_bytes()))
    }

    fn note_drop(&mut self, world: &World, node: &Node) {
        let Some(agreed) = node.agreement() else { return };
        let fence = agreed.dropping.iter().filter(|it| it.obstacle.is_none());
        let purges = agreed.purges.iter().filter(|_| node.is_purging()).map(|it| &it.prefix);
        for prefix in fence.map(|it| &it.keyspace.prefix).chain(purges) {
            self.keyspaces.fenced_us.insert(prefix.clone(), world.now_us());
            self.keyspaces.stop_scans.insert(prefix.clone());
        }
    }

    pub(super) fn check_fences(&self, world: &World) -> Result<(), Violation> {
        let Some(healed_us) = self.fault_free_since_us.filter(|_| self.is_healed()) else {
            return Ok(());
        };
        let due_us = healed_us.max(self.keyspaces.latest.1)
            + FENCE_US
            + 2 * self.timeouts.write_us.max(FENCE_US);
        let members = world.ids().filter(|id| !world.has_removed(*id));
        let nodes = Vec::from_iter(members.filter_map(|id| world.node(id)));
        let can_decide = world.now_us() > due_us
            && !world.ids().any(|id| world.is_seeking(id))
            && nodes.iter().all(|it| it.is_ready());
        if can_decide
            && !self.recoveries.has_disturbed_since(due_us)
            && nodes.iter().any(|it| it.is_creating_keyspace())
        {
            return Err(Violation::new(Invariant::Quiescence, "a prefix is still fenced".into()));
        }
        Ok(())
    }

    /// Why a node may have other keyspaces than the cluster.
    pub(super) fn why_apart(&self, world: &World) -> Excuse {
        if self.may_fork(world) { Excuse::SecondCluster } else { Excuse::RemovedNodes }
    }

    /// Whether a reply stays out of the histories, because the key's records may be of another
    /// keyspace. Only a drop, a second cluster or removed nodes may cause that.
    pub(super) fn has_two_keyspaces(
        &mut self,
        world: &World,
        sent: &SentRequest,
        reply: &Reply,
    ) -> Result<bool, Violation> {
        self.note_fences(world);
        let (node, key) = (sent.request.node, &sent.request.key);
        let known = world.node(node).map(|it| it.shared_settings().keyspaces.to_vec());
        let own = Keyspace::of(key, known.as_deref().unwrap_or_default());
        let prefix = |it: &Keyspace| it.prefix.len();
        let differs = own.map(prefix) != Keyspace::of(key, world.keyspaces()).map(prefix);
        match reply {
            // A failed condition shows the key's version, as a read does.
            Reply::Failed(failure)
                if failure.outcome() == Outcome::NotDone
                    && !matches!(failure, Failure::OtherVersion { .. }) => {}
            _ if differs && (self.may_fork(world) || self.is_left_behind(world, sent)) => {
                self.cut(world, key, self.why_apart(world), FOR_GOOD);
            }
            _ if self.is_linearizable(sent) && self.may_be_a_new_cluster(world, node) => {
                self.cut(world, key, Excuse::SecondCluster, 0);
            }
            Reply::Written { .. } if differs => {
                let text = format!("{node} has written {key:?} in another keyspace");
                return Err(Violation::new(Invariant::OneTopology, text));
            }
            _ => {}
        }
        let is_early = matches!(reply, Reply::Read(_) | Reply::Sum(_))
            && self.keyspaces.overlaps_purge(sent, key);
        let excuse = self.cuts.for_good(key).or(is_early.then_some(Excuse::Dropped));
        excuse.filter(|_| has_result(reply)).into_iter().for_each(|why| self.leave_out(sent, why));
        Ok(excuse.is_some())
    }
}
