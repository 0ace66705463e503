//! When a change of the members may begin, and when it ends.

use super::Epochs;
use crate::cluster::overlap::Overlap;
use crate::cluster::topology::{ClusterState, Lost, TopologyChange};
use crate::health::view::View;
use crate::{ClientTag, Effect, Health};
use quorate_api::cluster::REPLICATION;
use quorate_api::factor::Factor;
use quorate_api::{Failure, Reply};
use quorate_strategies::{Member, NodeId};
use std::collections::BTreeSet;

impl Epochs {
    /// An operator wants members to join or to leave, or cancels the change in progress.
    pub fn change(
        &mut self,
        view: &View,
        tag: ClientTag,
        change: TopologyChange,
        out: &mut Vec<Effect>,
    ) {
        let is_free = self.proposed.is_none() && view.outdated().is_none();
        let cancels = change.cancel && is_free && view.settings.next.is_none();
        if let Some(fence) = self.fenced().filter(|_| cancels) {
            return self.cancel(view, tag, fence);
        }
        let changed = match &self.proposed {
            None => allowed(view, change),
            Some(proposed) if proposed.is_first_agreement() && self.deferred.is_none() => {
                self.deferred = Some((tag, change));
                return;
            }
            Some(_) => {
                let what = "another membership change is being decided".to_string();
                Err(Failure::Overloaded { what })
            }
        };
        match changed.and_then(|it| self.changed_state(view, it)) {
            Ok(state) => self.propose(view, state, Some(tag)),
            Err(failure) => out.push(Effect::Reply { tag, reply: Reply::Failed(failure) }),
        }
    }

    pub fn is_settling(&self, view: &View) -> bool {
        let is_alive = |id: &NodeId| *id == view.settings.id || view.health(*id).is_alive();
        let mut alive = view.settings.addresses.keys().copied().filter(is_alive);
        let cleans_up = view.epoch() > 1
            && view.settings.next.is_none()
            && alive.any(|id| view.membership.epoch_of(id) < view.epoch());
        cleans_up
            || self.proposed.is_some()
            || self.fenced().is_some()
            || self.require(view, REPLICATION).is_err_and(|it| it.waits_for().is_empty())
    }

    /// Ends the change once every new member has its ranges. The first live member proposes the
    /// next epoch. If it fails to, others do; only one proposal succeeds.
    pub fn end_change(&mut self, view: &View) {
        if self.proposed.is_some() || view.outdated().is_some() {
            return;
        }
        let overdue = self.overdue_epoch(view);
        let (own, epoch) = (view.settings.id, view.routing.epoch());
        let holds = |member: &Member| view.membership.epoch_of(member.id) >= epoch;
        let has_moved = view.settings.next.as_ref().is_some_and(|it| it.members.iter().all(holds));
        let ends = has_moved && (overdue.is_some() || view.first_live_member() == Some(own));
        match ends.then(|| view.cluster_state().moved()).flatten().or(overdue) {
            Some(state) => self.propose(view, self.next_state(state, ends), None),
            None if view.settings.next.is_none() => self.remove_failed(view),
            None if has_moved => self.await_end(view),
            None => {}
        }
    }

    /// Removes the members that have failed, if the settings ask for that. The others then get
    /// their ranges, so all of them must be up.
    fn remove_failed(&mut self, view: &View) {
        let mut all = view.keyspaces.guarantees().iter();
        if !view.settings.replication.remove_failed
            || all.any(|it| it.why_no_automatic_removal().is_some())
        {
            return;
        }
        let members = || view.settings.topology.members.iter().map(|member| member.id);
        let health = |id: &NodeId| view.membership.health(*id);
        let leave: Vec<NodeId> = members().filter(|id| health(id) == Health::Failed).collect();
        let all_others_are_up = members().all(|id| leave.contains(&id) || health(&id).is_alive());
        if leave.is_empty()
            || !all_others_are_up
            || view.first_live_member() != Some(view.settings.id)
        {
            return;
        }
        let change = TopologyChange { leave, ..TopologyChange::default() };
        if let Ok(state) = allowed(view, change).and_then(|it| self.changed_state(view, it)) {
            self.propose(view, state, None);
        }
    }
}

/// The state in which the ranges of this change begin to move, if it is allowed now.
pub(super) fn allowed(view: &View, change: TopologyChange) -> Result<ClusterState, Failure> {
    allowed_for(view, change, &view.settings.replication.factor())
}

/// The same, if the change ends with this replication factor.
pub(super) fn allowed_for(
    view: &View,
    change: TopologyChange,
    factor: &Factor,
) -> Result<ClusterState, Failure> {
    if let Some(why) = view.outdated() {
        return Err(Failure::Overloaded { what: why.to_string() });
    }
    let is_forced = change.force;
    let mut state = view.cluster_state().changed(change, factor)?;
    if state.next.is_none() {
        return Ok(state);
    }
    let leaving = state.leaving();
    let staying = state.members.iter().map(|it| it.id).filter(|id| !leaving.contains(id));
    check_clean(view, staying, is_forced).map_err(|what| Failure::Overloaded { what })?;
    let is_lost = |id: &NodeId| {
        let health = view.membership.health(*id);
        health.is_down() || health == Health::Unheard
    };
    state.lost = Lost { nodes: leaving.into_iter().filter(is_lost).collect(), is_forced };
    keeps_all_writes(view, &state.lost).map(|()| state)
}

/// Refuses to begin a move while a member that stays has not finished the last one.
pub(super) fn check_clean(
    view: &View,
    mut staying: impl Iterator<Item = NodeId>,
    is_forced: bool,
) -> Result<(), String> {
    let epoch = view.routing.epoch();
    // If a node got a range back of which it still has records, deleted keys would come back.
    let is_unclean = |id: &NodeId| epoch > 1 && view.membership.epoch_of(*id) < epoch;
    // An empty node may wait for the data of those that are forced to leave.
    let is_spared = |id| is_forced && view.membership.is_clean(id, epoch);
    let begins = view.settings.next.is_none();
    if let Some(id) = staying.find(|id| begins && is_unclean(id) && !is_spared(*id)) {
        let why = match id == view.settings.id || view.membership.health(id).is_alive() {
            true => "has not yet read its data, or removed what it gave away",
            false => "is down",
        };
        return Err(format!("{id} {why}; try again in a minute, or see `quorate status`"));
    }
    Ok(())
}

/// Refuses to give up on nodes that alone may have a write.
fn keeps_all_writes(view: &View, lost: &Lost) -> Result<(), Failure> {
    let too_many = |owners: &BTreeSet<NodeId>| {
        let down = owners & &lost.nodes;
        let overlap =
            Overlap::new(view.settings, view.routing, view.keyspaces.guarantees(), owners);
        (!overlap.can_lose(|id| down.contains(&id))).then_some(down)
    };
    let (down, why) = match view.settings.counts_stand_ins() {
        true => (Some(lost.nodes.clone()), "with `sloppy`, "),
        false => (view.routing.owner_sets().find_map(too_many), ""),
    };
    let down: Vec<_> = down.iter().flatten().map(NodeId::to_string).collect();
    if down.is_empty() || lost.is_forced {
        return Ok(());
    }
    let (down, replication) = (down.join(", "), &view.settings.replication);
    let reads_alone =
        replication.n > 1 && view.keyspaces.guarantees().iter().any(|it| it.reads_alone());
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
