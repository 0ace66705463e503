//! The orders of a simulated operator, each at its time, and what recoveries have come of them.

use super::{ProcessEvent, SimEvent, World, index};
use crate::note::{Note, Operation};
use quorate_api::cluster::Agreement;
use quorate_api::factor::Factor;
use quorate_api::order::Order;
use quorate_api::recovery::{Recovery, remaining_factor};
use quorate_protocol::Node;
use quorate_protocol::topology::ClusterState;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// How often the operator repeats a recovery, and for how long he waits for its nodes to be lost.
const REPEAT_US: u64 = 1_000_000;
const PATIENCE_US: u64 = 30_000_000;

#[derive(Clone, Debug)]
pub(crate) struct Planned {
    pub node: NodeId,
    pub at_us: u64,
    pub intent: Intent,
}

#[derive(Clone, Debug)]
pub(crate) enum Intent {
    Once(Order),
    /// For those of the nodes that are members at the time.
    SetRacks(BTreeMap<NodeId, String>),
    /// Without a factor, as much of the present one stays as fits.
    Recover(BTreeSet<NodeId>, Option<Factor>),
    /// With the milliseconds for which requests are counted.
    Rebalance(u32),
    AwaitPlan,
}

/// The recoveries of the latest epoch.
#[derive(Default)]
pub(crate) struct Recoveries {
    pub all: Vec<Recovery>,
    /// An operator has asked for one.
    pub is_ordered: bool,
    /// The nodes that an operator has named as lost.
    pub named: BTreeSet<NodeId>,
    /// Those had gone on to other epochs, which the world has followed until the recovery.
    pub has_split: bool,
}

impl World {
    pub(crate) fn plan_orders(&mut self) {
        for planned in self.files.orders.clone() {
            self.queue.push(planned.at_us, SimEvent::Order(planned.into()));
        }
        self.plan_consent();
    }

    pub(crate) fn give_order(&mut self, planned: Planned) {
        let asked = match &planned.intent {
            Intent::Once(order) => Some((planned.node, order.clone())),
            Intent::SetRacks(racks) => self.node(planned.node).map(|node| {
                let (state, mut racks) = (node.cluster_state(), racks.clone());
                racks.retain(|id, _| state.has(*id));
                (planned.node, Order::SetRacks { racks })
            }),
            Intent::Rebalance(ms) => Some((planned.node, self.ask_for_plan(&planned, *ms))),
            Intent::AwaitPlan => self.look_at_plan(&planned).map(|it| (planned.node, it)),
            Intent::Recover(lost, _) if lost.iter().all(|id| self.has_removed(*id)) => None,
            Intent::Recover(lost, factor) => {
                let again = SimEvent::Order(planned.clone().into());
                self.queue.push(self.now_us + REPEAT_US, again);
                self.recovery(&planned, lost, factor.clone())
            }
        };
        let Some((node, order)) = asked.filter(|it| self.node(it.0).is_some()) else { return };
        if let Order::Recover { lost, .. } = &order {
            self.recoveries.named.extend(lost);
            self.recoveries.is_ordered |= !lost.is_empty();
        }
        self.note(Note::Operator(Operation::Order(node, &order)));
        self.dispatch(node, ProcessEvent::Order(order.into()));
    }

    /// The operator gives up only nodes that he cannot reach, but ends what he has begun.
    fn recovery(
        &self,
        planned: &Planned,
        lost: &BTreeSet<NodeId>,
        factor: Option<Factor>,
    ) -> Option<(NodeId, Order)> {
        let survivors = self.ids().filter(|id| !lost.contains(id) && !self.has_removed(*id));
        let running = survivors.filter_map(|id| Some((id, self.node(id)?)));
        let (via, node) =
            running.max_by_key(|(id, it)| (it.awaits_recovery(), *id == planned.node))?;
        let is_absent = |id: &NodeId| self.node(*id).is_none() || !self.network.is_open(*id, via);
        let is_due = self.now_us < planned.at_us + PATIENCE_US && lost.iter().all(is_absent);
        let state = node.cluster_state();
        let mut left =
            state.next.iter().flatten().chain(&state.members).cloned().collect::<Vec<_>>();
        left.retain(|it| !lost.contains(&it.id) && !state.removed.contains(&it.id));
        left.sort_by_key(|it| it.id);
        left.dedup_by_key(|it| it.id);
        let factor =
            factor.or_else(|| remaining_factor(&node.shared_settings().factor(), &left))?;
        let lost = lost.iter().copied().filter(|id| state.has(*id)).collect();
        (is_due || node.awaits_recovery()).then_some((via, Order::Recover { lost, factor }))
    }

    /// Whether the world follows a node into this state.
    pub(super) fn is_later(&mut self, state: &ClusterState, agreement: Option<&Agreement>) -> bool {
        let told = agreement.map_or(&[][..], |it| &it.recoveries);
        let Some(news) = told.strip_prefix(&self.recoveries.all[..]) else { return false };
        let Some(first) = news.first() else { return state.epoch > self.routing.epoch() };
        let is_known = |id: NodeId| state.has(id) || state.removed.contains(&id);
        self.recoveries.has_split |= first.epoch <= self.routing.epoch()
            || !self.removed.is_subset(&state.removed)
            || agreement.is_some_and(|it| it.settings.keyspaces != self.keyspaces)
            || self.ids().any(|id| !self.waits_to_join(id) && !is_known(id));
        self.recoveries.all = told.to_vec();
        true
    }

    /// Whether a recovery has given a node up.
    pub(crate) fn has_lost(&self, id: NodeId) -> bool {
        self.recoveries.all.iter().any(|it| it.lost.contains(&id))
    }

    /// Whether the disk of a node knows all recoveries.
    pub(crate) fn knows_recoveries(&self, id: NodeId) -> bool {
        let known =
            self.machines[index(id)].agreement.as_ref().map_or(&[][..], |it| &it.recoveries);
        known == self.recoveries.all
    }

    /// Whether all survivors have lost their disks, so that only fenced nodes have any data.
    pub(crate) fn has_forgotten_recovery(&self) -> bool {
        let mut members = self.ids().filter(|id| !self.has_removed(*id));
        !self.recoveries.all.is_empty() && members.all(|id| !self.knows_recoveries(id))
    }

    /// Whether the remaining founders have all lost their disks, and started without a search.
    /// Their files then name no node that could tell them of later members, or of a recovery.
    pub(crate) fn has_stranded_founders(&self) -> bool {
        let founders = self.ids().take(self.config.members.into());
        let left = Vec::from_iter(founders.filter(|id| !self.has_removed(*id)));
        let is_stranded = |id: NodeId| {
            let machine = &self.machines[index(id)];
            !self.knows_recoveries(id)
                || machine.is_blank && self.has_unknown_owner(&ClusterState::of(&machine.settings))
        };
        self.files.found.is_none() && !left.is_empty() && left.into_iter().all(is_stranded)
    }

    /// Whether all remaining members of some epoch are back on images that lack a later member.
    /// They take no call from that one, so nobody can tell them of it.
    pub(crate) fn has_stranded_images(&self) -> bool {
        let outdated = |id: NodeId| {
            let machine = &self.machines[index(id)];
            let state = machine.is_image.then(|| ClusterState::of(&machine.settings));
            state.filter(|it| self.has_unknown_owner(it))
        };
        let left = || self.ids().filter(|id| !self.has_removed(*id));
        let are_all_outdated =
            |state: ClusterState| left().all(|id| !state.has(id) || outdated(id).is_some());
        left().filter_map(outdated).any(are_all_outdated)
    }

    /// Whether a survivor has accepted a recovery that has not ended.
    pub(crate) fn is_recovering(&self) -> bool {
        let is_busy = |it: &Node| it.awaits_recovery() || it.cluster_state().is_recovering();
        let mut survivors = self.ids().filter(|id| !self.has_removed(*id));
        self.recoveries.is_ordered
            && (self.routing.shares().keys().any(|id| self.has_lost(*id))
                || survivors.any(|id| self.node(id).is_some_and(is_busy)))
    }
}
