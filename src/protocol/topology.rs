//! The nodes agree on the members of the cluster, one epoch after the other.
//!
//! ```text
//!   epoch 1   members n1 n2 n3
//!   epoch 2   members n1 n2 n3, next n1 n2 n3 n4      ranges move to n4
//!   epoch 3   members n1 n2 n3 n4                     n4 holds all that it owns
//! ```
//!
//! Each epoch is a linearizable key that is written only once: the put requires that the key has no
//! value yet. A committee decides on it, the first members of the previous epoch. So two changes at
//! the same time cannot both happen.
//!
//! While ranges move, a read and a write need their level among the old owners and also among the
//! new owners, as in Raft's joint consensus. If a new owner lacks what a read finds, it is
//! repaired. The nodes that gain ranges read them from the others, and tell by gossip when they
//! have them. Then the old members decide the next epoch.
//!
//! A node that receives a message of an older epoch sends its own state back. If a replica is in
//! another epoch, it refuses the request, and the coordinator tries again after a pause.

use super::bootstrap::{Bootstrap, LOST_US};
use super::overlap::Overlap;
use super::summary::RecordSummary;
use super::{Address, ClientTag, Effect, Event, Health, Node, Now, Settings};
use crate::step_context::OWN_TAG;
pub use crate::storage::SYSTEM_PREFIX;
use bytes::Bytes;
use quorate_api::cluster::Agreement;
use quorate_api::factor::Factor;
use quorate_api::{Failure, Message, Operation, Reply, Request};
use quorate_strategies::{Member, NodeId, Topology};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The members of one epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterState {
    pub epoch: u64,
    pub members: Vec<Member>,
    /// The members of the next epoch, while ranges move.
    pub next: Option<Vec<Member>>,
    pub addresses: Vec<(NodeId, Address)>,
    /// Nodes that have left. Their ids are never used again.
    #[serde(default)]
    pub removed: BTreeSet<NodeId>,
    #[serde(default)]
    pub lost: Lost,
}

/// All that is agreed in one epoch. Its JSON is also a valid [`ClusterState`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EpochState {
    #[serde(flatten)]
    pub members: ClusterState,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agreement: Option<Agreement>,
}

impl EpochState {
    pub fn new(members: ClusterState, agreement: Option<Agreement>) -> Self {
        EpochState { members, agreement }
    }

    pub fn encode(&self) -> Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }
}

/// What a change of the members does without.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lost {
    /// Leaving nodes that were down when the change was asked for.
    pub nodes: BTreeSet<NodeId>,
    /// The operator accepts that acknowledged writes are lost with the leaving nodes.
    pub is_forced: bool,
}

/// What an operator wants changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TopologyChange {
    pub join: Vec<(Member, Address)>,
    pub leave: Vec<NodeId>,
    /// Take back the change for which ranges still move. A node that must receive some may be lost.
    pub cancel: bool,
    /// Let nodes leave although acknowledged writes may be lost with them. This also gets a change
    /// going that waits for them.
    pub force: bool,
}

/// A change that this node has proposed.
pub(super) struct Proposed {
    state: EpochState,
    /// The epoch whose committee decides.
    in_epoch: u64,
    /// The operator's request that waits for the result. None: nobody waits.
    tag: Option<ClientTag>,
}

impl Proposed {
    /// Only the first agreement is decided without a new epoch.
    fn is_first_agreement(&self) -> bool {
        self.state.members.epoch == self.in_epoch
    }

    fn key(&self) -> Bytes {
        let epoch = self.state.members.epoch;
        match self.is_first_agreement() {
            true => [SYSTEM_PREFIX, format!("agreement/{epoch}").as_bytes()].concat().into(),
            false => epoch_key(epoch),
        }
    }
}

pub(super) fn epoch_key(epoch: u64) -> Bytes {
    [SYSTEM_PREFIX, format!("epoch/{epoch}").as_bytes()].concat().into()
}

impl ClusterState {
    pub fn of(settings: &Settings) -> ClusterState {
        ClusterState {
            epoch: settings.topology.epoch,
            members: settings.topology.members.clone(),
            next: settings.next.as_ref().map(|next| next.members.clone()),
            addresses: settings.addresses.iter().map(|(id, at)| (*id, at.clone())).collect(),
            removed: settings.removed.clone(),
            lost: settings.lost.clone(),
        }
    }

    /// Puts this state into the settings of a node.
    pub fn apply(&self, settings: &mut Settings) {
        settings.topology = Topology::new(self.epoch, self.members.clone());
        settings.next = self.next.clone().map(|members| Topology::new(self.epoch, members));
        settings.addresses = self.addresses.iter().cloned().collect();
        settings.removed = self.removed.clone();
        settings.lost = self.lost.clone();
    }

    /// The state in which ranges begin to move.
    fn changed(&self, change: TopologyChange, factor: &Factor) -> Result<ClusterState, Failure> {
        if change.cancel {
            let nothing = || Failure::Invalid("no membership change is in progress".to_string());
            return match self.next {
                Some(_) => Ok(self.ended(self.members.clone())),
                None => Err(nothing()),
            };
        }
        if self.next.is_some() {
            if change.force && self.leaving() == change.leave.iter().copied().collect() {
                return Ok(ClusterState { epoch: self.epoch + 1, ..self.clone() });
            }
            let what =
                "a membership change is still moving data (run `quorate cluster wait`; if a node \
                 is down, start it, run `quorate cluster cancel`, or name all leaving nodes with \
                 `--force`)"
                    .to_string();
            return Err(Failure::Overloaded { what });
        }
        if let Some((member, _)) =
            change.join.iter().find(|(member, _)| self.removed.contains(&member.id))
        {
            let id = member.id;
            return Err(Failure::Invalid(format!("{id} has left; give the new node another `id`")));
        }
        let most = Member::MAX_WEIGHT;
        let is_wrong = |member: &Member| !(1..=most).contains(&member.weight);
        if let Some((member, _)) = change.join.iter().find(|(member, _)| is_wrong(member)) {
            let weight = member.weight;
            return Err(Failure::Invalid(format!("weight {weight}; allowed: 1 to {most}")));
        }
        let is_member = |id: NodeId| self.members.iter().any(|member| member.id == id);
        if let Some((member, _)) = change.join.iter().find(|(member, _)| is_member(member.id)) {
            return Err(Failure::Invalid(format!("{} is a member already", member.id)));
        }
        if let Some(id) = change.leave.iter().find(|id| !is_member(**id)) {
            return Err(Failure::Invalid(format!("{id} is not a member")));
        }
        let stay = self.members.iter().filter(|member| !change.leave.contains(&member.id));
        let joining = change.join.iter().map(|(member, _)| member);
        let next: Vec<Member> = stay.chain(joining).cloned().collect();
        if let (Factor::PerCenter(_), Err(why)) = (factor, factor.check(&next)) {
            let or = "see `quorate cluster set` and `quorate cluster replace`";
            return Err(Failure::Invalid(format!("after this change, {why}; {or}")));
        }
        let n = factor.total();
        if next.len() < n {
            let (left, or) = (next.len(), "for a lost node, see `quorate cluster replace`");
            let why = format!("{left} nodes would remain, but {n} copies need {n}; {or}");
            return Err(Failure::Invalid(why));
        }
        let mut addresses: BTreeMap<_, _> = self.addresses.iter().cloned().collect();
        addresses.extend(change.join.into_iter().map(|(member, at)| (member.id, at)));
        let addresses = addresses.into_iter().collect();
        let (epoch, members) = (self.epoch + 1, self.members.clone());
        let removed = self.removed.clone();
        Ok(ClusterState {
            epoch,
            members,
            next: Some(next),
            addresses,
            removed,
            lost: Lost::default(),
        })
    }

    /// The members that are none after the change.
    fn leaving(&self) -> BTreeSet<NodeId> {
        let next = self.next.as_ref().unwrap_or(&self.members);
        self.members.iter().filter(|member| !next.contains(member)).map(|it| it.id).collect()
    }

    /// The state after all ranges have moved.
    fn moved(&self) -> Option<ClusterState> {
        Some(self.ended(self.next.clone()?))
    }

    /// The state in which these are the members, and no ranges move.
    fn ended(&self, members: Vec<Member>) -> ClusterState {
        let stays = |id: &NodeId| members.iter().any(|member| member.id == *id);
        let (stay, leave): (Vec<_>, Vec<_>) =
            self.addresses.iter().cloned().partition(|(id, _)| stays(id));
        let removed = self.removed.iter().copied().chain(leave.into_iter().map(|(id, _)| id));
        let removed = removed.collect();
        ClusterState {
            epoch: self.epoch + 1,
            members,
            next: None,
            addresses: stay,
            removed,
            lost: Lost::default(),
        }
    }

    /// Whether a node is a member, or becomes one.
    pub fn has(&self, id: NodeId) -> bool {
        self.members.iter().chain(self.next.iter().flatten()).any(|member| member.id == id)
    }

    pub fn encode(&self) -> Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }
}

impl Node {
    pub fn cluster_state(&self) -> ClusterState {
        ClusterState::of(&self.settings)
    }

    pub fn epoch_state(&self) -> EpochState {
        EpochState::new(self.cluster_state(), self.agreement().cloned())
    }

    /// An operator wants members to join or to leave.
    pub(super) fn change(
        &mut self,
        now: Now,
        tag: ClientTag,
        change: TopologyChange,
        out: &mut Vec<Effect>,
    ) {
        let changed = match &self.proposed {
            None => self.allowed(change),
            Some(proposed) if proposed.is_first_agreement() && self.deferred.is_none() => {
                self.deferred = Some((tag, change));
                return;
            }
            Some(_) => {
                let what = "another membership change is being decided".to_string();
                Err(Failure::Overloaded { what })
            }
        };
        match changed {
            Ok(state) => self.propose(now, state, Some(tag), out),
            Err(failure) => out.push(Effect::Reply { tag, reply: Reply::Failed(failure) }),
        }
    }

    /// The state in which the ranges of this change begin to move, if it is allowed now.
    fn allowed(&self, change: TopologyChange) -> Result<ClusterState, Failure> {
        self.allowed_for(change, &self.settings.replication.factor())
    }

    /// The same, if the change ends with this replication factor.
    pub(super) fn allowed_for(
        &self,
        change: TopologyChange,
        factor: &Factor,
    ) -> Result<ClusterState, Failure> {
        if let Some(why) = self.outdated() {
            return Err(Failure::Overloaded { what: why.to_string() });
        }
        let is_forced = change.force;
        let mut state = self.cluster_state().changed(change, factor)?;
        if state.next.is_none() {
            return Ok(state);
        }
        let (leaving, epoch) = (state.leaving(), self.routing.epoch());
        let mut staying = state.members.iter().map(|it| it.id).filter(|id| !leaving.contains(id));
        // If a node got a range back of which it still has records, deleted keys would come back.
        let is_unclean = |id: &NodeId| epoch > 1 && self.membership.epoch_of(*id) < epoch;
        // An empty node may wait for the data of those that are forced to leave.
        let is_spared = |id| is_forced && self.membership.is_clean(id, epoch);
        let begins = self.settings.next.is_none();
        if let Some(id) = staying.find(|id| begins && is_unclean(id) && !is_spared(*id)) {
            let why = match id == self.settings.id || self.membership.health(id).is_alive() {
                true => "has not yet read its data, or removed what it gave away",
                false => "is down",
            };
            let what = format!("{id} {why}; try again in a minute, or see `quorate status`");
            return Err(Failure::Overloaded { what });
        }
        let is_lost = |id: &NodeId| {
            let health = self.membership.health(*id);
            health.is_down() || health == Health::Unheard
        };
        state.lost = Lost { nodes: leaving.into_iter().filter(is_lost).collect(), is_forced };
        self.keeps_all_writes(&state.lost).map(|()| state)
    }

    /// Refuses to give up on nodes that alone may have a write.
    fn keeps_all_writes(&self, lost: &Lost) -> Result<(), Failure> {
        let too_many = |owners: &BTreeSet<NodeId>| {
            let down = owners & &lost.nodes;
            let overlap = Overlap::new(&self.settings, &self.routing, owners);
            (!overlap.can_lose(|id| down.contains(&id))).then_some(down)
        };
        let (down, why) = match self.settings.counts_stand_ins() {
            true => (Some(lost.nodes.clone()), "with `sloppy`, "),
            false => (self.routing.owner_sets().find_map(too_many), ""),
        };
        let down: Vec<_> = down.iter().flatten().map(NodeId::to_string).collect();
        if down.is_empty() || lost.is_forced {
            return Ok(());
        }
        let (down, replication) = (down.join(", "), &self.settings.replication);
        let reads_alone = replication.n > 1 && replication.fresh_read_quorum() == Some(1);
        Err(Failure::Invalid(match reads_alone && why.is_empty() {
            true => format!(
                "with `r: 1`, a node that is only cut off would go on answering reads from old \
                 data: {down}. Start it, with an empty folder if its disk is lost. If enough \
                 nodes remain, and it is stopped for good: `quorate cluster leave --force`"
            ),
            false => format!(
                "{why}acknowledged writes may be only on nodes that are down: {down}. Start them \
                 before they leave, or accept the loss with `quorate cluster leave --force`"
            ),
        }))
    }

    fn propose(
        &mut self,
        now: Now,
        state: ClusterState,
        tag: Option<ClientTag>,
        out: &mut Vec<Effect>,
    ) {
        self.propose_state(now, self.next_state(state, false), tag, out);
    }

    pub(super) fn propose_state(
        &mut self,
        now: Now,
        state: EpochState,
        tag: Option<ClientTag>,
        out: &mut Vec<Effect>,
    ) {
        let proposed = Proposed { state, in_epoch: self.epoch(), tag };
        let (key, value) = (proposed.key(), proposed.state.encode());
        let operation =
            Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
        self.proposed = Some(proposed);
        // An empty context: nothing must have been decided for this epoch.
        self.ask(now, key, operation, Some(Bytes::new()), out);
    }

    fn ask(
        &mut self,
        now: Now,
        key: Bytes,
        operation: Operation,
        context: Option<Bytes>,
        out: &mut Vec<Effect>,
    ) {
        let request =
            Request { key, operation, level: None, context, timeout_ms: None, sloppy: None };
        let (coordinator, _, mut ctx) = self.split(now, out);
        coordinator.client(&mut ctx, OWN_TAG, request);
    }

    /// What was decided on this node's own proposal.
    pub(super) fn decided(&mut self, now: Now, reply: Reply, out: &mut Vec<Effect>) {
        let Some(proposed) = self.proposed.take() else { return };
        let tag = proposed.tag;
        let (decided, reply) = match reply {
            Reply::Written { .. } => (Some(proposed.state), reply),
            Reply::Read(ref answer) => {
                let value = answer.values.first().map(|shown| &shown.payload.value);
                (value.and_then(|value| serde_json::from_slice(value).ok()), reply)
            }
            // Another node has finished this proposal.
            Reply::Failed(_)
                if !proposed.is_first_agreement()
                    && self.cluster_state() == proposed.state.members
                    && self.agreement() == proposed.state.agreement.as_ref() =>
            {
                (None, Reply::Written { context: Bytes::new(), stand_ins: 0 })
            }
            Reply::Failed(Failure::OtherVersion { .. }) => {
                // Another change won this epoch. Until this node has read it, it proposes nothing.
                if self.epoch() == proposed.in_epoch {
                    let key = proposed.key();
                    self.proposed = Some(Proposed { tag: None, ..proposed });
                    self.ask(now, key, Operation::Get, None, out);
                }
                // It may be an earlier attempt at the same one.
                let what =
                    "another membership change came first; check the members and retry".to_string();
                (None, Reply::Failed(Failure::Overloaded { what }))
            }
            Reply::Failed(_) => (None, reply),
        };
        if let Some(state) = decided {
            self.learn(now, state, out);
            for id in self.settings.addresses.keys().filter(|id| **id != self.settings.id) {
                self.tell_topology(*id, out);
            }
        }
        out.extend(tag.map(|tag| Effect::Reply { tag, reply }));
        if let Some((tag, change)) = self.deferred.take() {
            self.change(now, tag, change, out);
        }
    }

    /// Takes what is new in a decided state. An agreement that arrives from an earlier epoch is
    /// ignored: this node may have told the present committee that there is none.
    fn learn(&mut self, now: Now, state: EpochState, out: &mut Vec<Effect>) {
        let EpochState { members, agreement } = state;
        let is_news = members.epoch >= self.epoch()
            && agreement.is_some_and(|agreement| self.negotiation.learn(agreement));
        if is_news && members.epoch == self.epoch() {
            out.push(Effect::Topology(self.cluster_state()));
        }
        if is_news {
            self.follow_keyspaces(now, out);
        }
        self.adopt(now, members, out);
        self.tend_keyspaces(now, out);
    }

    /// Switches to the epoch of `state`. Does nothing if this node is in it or in a later one.
    pub(super) fn adopt(&mut self, now: Now, mut state: ClusterState, out: &mut Vec<Effect>) {
        if state.epoch <= self.routing.epoch() {
            return;
        }
        if state.epoch == self.routing.epoch() + 1 {
            // The members may have moved since it was proposed.
            for (id, at) in &mut state.addresses {
                *at = self.settings.addresses.get(id).unwrap_or(at).clone();
            }
        }
        let write_timeout_us = u64::from(self.settings.timing.write_timeout_ms) * 1_000;
        (self.settled_us, self.undecided_us) = (now.mono_us + write_timeout_us, None);
        let (topology, next) = (self.settings.topology.clone(), self.settings.next.clone());
        let known = [
            Some(self.settings.replication.factor()),
            self.settings.replication.next_factor.clone(),
        ];
        let agreement = self.agreement().cloned();
        self.settings.follow_factor(agreement.as_ref());
        let missed_factor = !known.contains(&Some(self.settings.replication.factor()));
        // No change ends without a node that stays. So this one has lost its disk since, even if it
        // has read all that other empty nodes had.
        let ids = |all: &[Member]| all.iter().map(|it| it.id).collect::<BTreeSet<_>>();
        let has_forgotten = state.has(self.settings.id)
            && !self.has_empty_disk()
            && (missed_factor
                || next
                    .iter()
                    .chain([&topology])
                    .all(|it| ids(&it.members) != ids(&state.members)));
        state.apply(&mut self.settings);
        let routing = self.routing.following((&topology, next.as_ref()), &self.settings);
        self.routing = Arc::new(routing);
        self.summary = RecordSummary::new(&self.settings, &self.routing);
        self.newest_epoch = self.newest_epoch.max(state.epoch);
        self.membership.follow(&self.settings, now);
        out.push(Effect::Event(Event::TopologyChanged { epoch: state.epoch }));
        out.push(Effect::Topology(state));
        let (_, replica, mut ctx) = self.split(now, out);
        replica.enter_epoch(&mut ctx);
        if has_forgotten {
            out.push(Effect::Remove { ticket: 0, key: crate::storage::BOOTSTRAPPED });
            self.bootstrap = Some(Bootstrap::new(&self.routing, &self.settings, now));
        }
        self.fetch_new_ranges(now, out);
        self.tell_complete();
    }

    /// Begins to read the ranges that move to this node.
    pub(super) fn fetch_new_ranges(&mut self, now: Now, out: &mut Vec<Effect>) {
        let gained = self.routing.gained(self.settings.id);
        self.bootstrap = match &self.bootstrap {
            Some(empty) if empty.is_new => Some(empty.renewed(&self.routing, &self.settings, now)),
            _ if gained.is_empty() => None,
            _ => {
                // The others may lack versions that this node had created when it owned them.
                self.clock.renew_actor();
                Some(Bootstrap::of(gained, &self.routing, &self.settings, now))
            }
        };
        self.go_on_bootstrapping(now, out);
    }

    /// Tells the others if this node has what it owns. If no ranges move, it must also have removed
    /// what it does not own. With sloppy quorums, a node that leaves must have handed back what it
    /// holds for others.
    pub(super) fn tell_complete(&mut self) {
        let (settings, epoch) = (&self.settings, self.routing.epoch());
        let leaves = |id| settings.is_leaving(id);
        let is_clean = self.replica.unsaved_marks == 0 && self.summary.has_read_all();
        let has_what_it_owns = self.bootstrap.is_none() && is_clean;
        let is_complete = if !self.keeps_copies {
            has_what_it_owns
        } else if leaves(settings.id) {
            self.has_handed_back()
        } else {
            // Those that leave may hold copies for others.
            let members = settings.topology.members.iter().map(|member| member.id);
            let holds = |id: &NodeId| leaves(*id) && self.membership.epoch_of(*id) < epoch;
            let is_forced = settings.lost.is_forced;
            let is_late = is_forced && self.stepped_us >= self.settled_us + LOST_US;
            let is_lost = |id| match self.membership.health(id) {
                Health::Deaf => is_late,
                health => health.is_down() && (is_forced || !settings.counts_stand_ins()),
            };
            has_what_it_owns && members.filter(holds).all(is_lost) && !self.may_count_twice()
        };
        if is_complete {
            self.membership.set_complete(epoch);
        } else if epoch > 1 && settings.next.is_none() && is_clean {
            self.membership.set_clean(epoch);
        }
    }

    /// Ends the change once every new member has its ranges. The first live member proposes the
    /// next epoch. If it fails to, others do; only one proposal succeeds.
    pub(super) fn end_change(&mut self, now: Now, out: &mut Vec<Effect>) {
        if self.proposed.is_some() || self.outdated().is_some() {
            return;
        }
        let overdue = self.overdue_epoch(now);
        let (own, epoch) = (self.settings.id, self.routing.epoch());
        let holds = |member: &Member| self.membership.epoch_of(member.id) >= epoch;
        let has_moved = self.settings.next.as_ref().is_some_and(|it| it.members.iter().all(holds));
        let ends = has_moved && (overdue.is_some() || self.first_live_member() == Some(own));
        match ends.then(|| self.cluster_state().moved()).flatten().or(overdue) {
            Some(state) => self.propose_state(now, self.next_state(state, ends), None, out),
            None if self.settings.next.is_none() => self.remove_failed(now, out),
            None if has_moved => self.await_end(now),
            None => {}
        }
    }

    fn first_live_member(&self) -> Option<NodeId> {
        let mut members = self.settings.topology.members.iter().map(|member| member.id);
        let own = self.settings.id;
        members.find(|id| *id == own || self.membership.health(*id).is_alive())
    }

    /// Removes the members that have failed, if the settings ask for that. The others then get
    /// their ranges, so all of them must be up.
    fn remove_failed(&mut self, now: Now, out: &mut Vec<Effect>) {
        if !self.settings.replication.remove_failed {
            return;
        }
        let members = || self.settings.topology.members.iter().map(|member| member.id);
        let health = |id: &NodeId| self.membership.health(*id);
        let leave: Vec<NodeId> = members().filter(|id| health(id) == Health::Failed).collect();
        let all_others_are_up = members().all(|id| leave.contains(&id) || health(&id).is_alive());
        if leave.is_empty()
            || !all_others_are_up
            || self.first_live_member() != Some(self.settings.id)
        {
            return;
        }
        let change = TopologyChange { leave, ..TopologyChange::default() };
        if let Ok(state) = self.allowed(change) {
            self.propose(now, state, None, out);
        }
    }

    /// Tells a peer in an older epoch of this one.
    pub(super) fn tell_topology(&self, to: NodeId, out: &mut Vec<Effect>) {
        let state = self.epoch_state().encode();
        out.push(Effect::Send { to, message: Message::Topology { state } });
    }

    pub(super) fn told_topology(&mut self, now: Now, state: &[u8], out: &mut Vec<Effect>) {
        if let Ok(state) = serde_json::from_slice(state) {
            self.learn(now, state, out);
        }
    }
}
