//! Carries out what was decided: all parts of the node switch to an epoch in the same step.

use crate::cluster::routing;
use crate::cluster::topology::{ClusterState, EpochState, SYSTEM_PREFIX};
use crate::context::bootstrap::Bootstrapping;
use crate::epochs::{Decision, Descent, Epochs};
use crate::records::keyspaces::is_purged;
use crate::{Effect, Event, Node, Now};
use quorate_api::Reply;
use quorate_api::cluster::BLOCKS;
use quorate_api::cluster::{MAINTENANCE, REPLICATION};
use quorate_api::loss::DISKS;
use quorate_strategies::Topology;
use std::sync::Arc;

impl Node {
    /// What was decided on this node's own proposal.
    pub(super) fn decided(&mut self, now: Now, reply: Reply, out: &mut Vec<Effect>) {
        let decision = self.decide(now, out, |it, view, _| it.decided(view, reply));
        let Some(Decision { state, reply }) = decision else { return };
        if let Some(state) = state {
            self.announce(now, state, out);
        }
        out.extend(reply.map(|(tag, reply)| Effect::Reply { tag, reply }));
        self.decide(now, out, Epochs::resume);
    }

    /// Takes a state that this node has seen decided, and tells all peers.
    pub(super) fn announce(&mut self, now: Now, state: EpochState, out: &mut Vec<Effect>) {
        self.learn(now, state, out);
        let view = self.view();
        view.peers().for_each(|id| self.epochs.tell(&view, id, out));
    }

    /// It is told again if it does not know yet whether it has given the sender up.
    pub(super) fn told_topology(&mut self, now: Now, state: &[u8], out: &mut Vec<Effect>) {
        if let (Ok(state), Some(_)) =
            (quorate_schema::json::read(state), self.epochs.is_undecided())
        {
            self.learn(now, state, out);
        }
    }

    /// Takes what is new in a decided state. An agreement that arrives from an earlier epoch is
    /// ignored: this node may have told the present committee that there is none.
    fn learn(&mut self, now: Now, state: EpochState, out: &mut Vec<Effect>) {
        match self.epochs.descent(&self.view(), &state) {
            Descent::Common if !self.is_fenced() => {}
            Descent::Fences => return self.fence(),
            _ => return,
        }
        let EpochState { members, agreement } = state;
        let revision = self.agreement().map_or(0, |it| it.revision);
        let is_news = members.epoch >= self.epoch()
            && agreement.is_some_and(|agreement| self.epochs.learn(agreement));
        if is_news && members.epoch == self.epoch() {
            out.push(Effect::Topology(self.cluster_state()));
        }
        if is_news {
            self.follow_keyspaces(now, revision, out);
        }
        self.adopt(now, members, out);
        self.tend_keyspaces(now, out);
    }

    /// Switches to the epoch of `state`. Does nothing if this node is in it or in a later one.
    pub(crate) fn adopt(&mut self, now: Now, mut state: ClusterState, out: &mut Vec<Effect>) {
        if state.epoch <= self.routing.epoch() {
            return;
        }
        if state.epoch == self.routing.epoch() + 1 {
            // The members may have moved since it was proposed.
            for (id, at) in &mut state.addresses {
                *at = self.settings.addresses.get(id).unwrap_or(at).clone();
            }
        }
        let keeps_owners = self.keeps_owners(&state);
        if self.epochs.has_accepted_recovery(self.epoch() + 1) {
            self.receiver.set_blank(false);
        }
        self.decide(now, out, |it, view, _| it.enter(view, keeps_owners));
        let (topology, next) = (self.settings.topology.clone(), self.settings.next.clone());
        let known = [
            Some(self.settings.replication.factor()),
            self.settings.replication.next_factor.clone(),
        ];
        let agreement = self.agreement().cloned();
        self.settings.follow_factor(agreement.as_ref());
        let missed_factor = !known.contains(&Some(self.settings.replication.factor()));
        let [placed, _] = routing::states(agreement.as_ref());
        let missed_state = !self.routing.states.contains(&placed);
        // No change ends without a node that stays. So this one has lost its disk since, even if it
        // has read all that other empty nodes had.
        let members = Topology::new(state.epoch, state.members.clone()).members;
        let missed_members = next.iter().chain([&topology]).all(|it| it.members != members);
        let has_forgotten = state.has(self.settings.id)
            && !self.has_empty_disk()
            && (missed_factor || missed_members || missed_state);
        state.apply(&mut self.settings);
        let (before, prepared) = ((&topology, next.as_ref()), self.placer.known());
        let after = (&self.settings, agreement.as_ref());
        self.routing = Arc::new(self.routing.following(before, after, prepared));
        self.assess();
        self.summary.follow(&self.settings, &self.routing);
        if !keeps_owners {
            self.cleanup.begin(&self.settings, &self.routing);
        }
        self.membership.follow(&self.settings, now);
        self.witnesses.forget(&self.settings.removed);
        // The peers that were behind may be removed now, and no other may be left to say so.
        if self.time.is_ahead() {
            self.time.compare_wall_clocks(now, &self.settings, &mut self.peer_clocks);
        }
        out.push(Effect::Event(Event::TopologyChanged { epoch: state.epoch }));
        out.push(Effect::Topology(state));
        let (coordinator, replica, mut ctx) = self.split(now, out);
        replica.enter_epoch(&mut ctx);
        if has_forgotten {
            // Their quorums are those of a cluster that is no more.
            coordinator.end_requests(&mut ctx, |key| !key.starts_with(SYSTEM_PREFIX), |_| true);
            out.push(Effect::Remove { ticket: 0, key: crate::cluster::storage::BOOTSTRAPPED });
            self.receiver.doubt_records(&self.settings, now);
            self.receiver.begin(&self.routing, &self.settings, now);
        }
        if !keeps_owners || !self.receiver.carry_over(self.epochs.loss()) {
            self.fetch_new_ranges(now, out);
        }
        self.end_affected_requests(now, out);
        self.tell_complete();
    }

    /// Whether every key has had the same owners from this node's epoch until that of `state`.
    fn keeps_owners(&self, state: &ClusterState) -> bool {
        let (own, replication) = (self.cluster_state(), &self.settings.replication);
        // No move ends before each member has its data. So one that lacks it has missed none.
        let has_missed_no_move = state.epoch == own.epoch + 1
            || own.next.is_none() && self.receiver.bootstrap().is_some_and(|it| it.knows_epoch());
        has_missed_no_move
            && (&own.members, &own.next, &own.removed, &own.lost)
                == (&state.members, &state.next, &state.removed, &state.lost)
            && self.agreement().is_none_or(|it| {
                it.settings.factor() == replication.factor()
                    && it.next_factor == replication.next_factor
                    && self.routing.agrees_with(Some(it))
            })
    }

    /// Applies the agreement that follows this revision. Requests for keys that change their
    /// keyspace end first: a retry in the new epoch would store a record of the former resolver.
    /// Scans and pages on their way may hold records that are void now.
    fn follow_keyspaces(&mut self, now: Now, revision: u64, out: &mut Vec<Effect>) {
        let all = self.shared_settings().all_keyspaces();
        let purges = self.agreement().into_iter().flat_map(|it| &it.purges);
        let purges = Vec::from_iter(purges.filter(|it| it.revision > revision).cloned());
        if !purges.is_empty() {
            self.receiver.forget_questions();
        }
        // So that no job which goes on after an ended request takes up a void record.
        self.load_purges();
        let (coordinator, _, mut ctx) = self.split(now, out);
        let before = ctx.keyspaces;
        let moves =
            |key: &[u8]| is_purged(&purges, key) || all.iter().any(|it| before.would_take(it, key));
        coordinator
            .end_requests(&mut ctx, moves, |prefix| purges.iter().any(|it| it.overlaps(prefix)));
        self.load_keyspaces();
    }

    pub(super) fn load_keyspaces(&mut self) {
        let locks = self.keyspaces.locks().to_vec();
        self.keyspaces.load(self.epochs.shared_settings(), self.epochs.fenced());
        // A register is hashed differently. A creation has usually shown that there is no such key.
        if locks != self.keyspaces.locks() && !self.replica.search.has_found_nothing(self.epoch()) {
            self.summary.forget_all();
        }
        self.summary.refine(self.agreement().map_or(0, |it| it.refinement));
        self.summary.follow_terms(&self.settings, self.keyspaces.locks());
        self.follow_rules();
        self.receiver.can_spare = self.epochs.is_active(REPLICATION);
        self.receiver.can_pipeline = self.receiver.can_spare && self.epochs.is_active(MAINTENANCE);
        self.receiver.can_ask_for_blocks =
            self.receiver.can_pipeline && self.epochs.is_active(BLOCKS);
        self.receiver.guard(self.epochs.is_active(DISKS) && !self.may_be_empty);
        self.load_purges();
        self.assess();
    }

    pub(super) fn assess(&mut self) {
        self.keyspaces.assess(&self.settings);
        self.receiver.keep(self.keyspaces.guarantees(), &self.routing, &self.settings);
    }

    /// Does what is due for all keyspaces that are being created, and for all orders.
    pub(super) fn tend_keyspaces(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.verify_fence(now, out);
        let settled = self.decide(now, out, Epochs::tend_creations);
        self.keyspaces.settle(&settled);
        self.decide(now, out, Epochs::tend_orders);
    }

    pub(super) fn verify_fence(&mut self, now: Now, out: &mut Vec<Effect>) {
        let Some(may_search) = self.decide(now, out, |it, view, _| it.enter_fence(view)) else {
            return;
        };
        let (_, replica, mut ctx) = self.split(now, out);
        replica.begin_search(&ctx);
        if may_search {
            replica.search(&mut ctx);
        }
        self.decide(now, out, Epochs::verify_fence);
    }
}
