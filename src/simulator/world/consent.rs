//! A simulated operator who runs `cluster recover` whenever the cluster asks for it.

use super::{ProcessEvent, SimEvent, World};
use crate::note::{Note, Operation};
use quorate_api::loss::Loss;
use quorate_api::order::Order;
use quorate_strategies::NodeId;

/// Lets the operator look at the cluster at this interval, unless he does already.
pub fn consent_from_now(world: &mut World, every_us: u64) {
    if world.files.consent_us.replace(every_us).is_none() {
        world.plan_consent();
    }
}

impl World {
    /// The possible loss that the latest epoch has.
    pub(crate) fn loss(&self) -> Option<&Loss> {
        self.agreement.as_ref()?.loss.as_ref()
    }

    /// A member whose empty disk only an operator can admit.
    pub(crate) fn unadmitted(&self) -> Option<NodeId> {
        self.ids().find(|id| {
            !self.has_removed(*id) && self.node(*id).is_some_and(|it| it.awaits_admission())
        })
    }

    pub(super) fn plan_consent(&mut self) {
        if let Some(every_us) = self.files.consent_us {
            self.queue.push(self.now_us + every_us, SimEvent::Consent);
        }
    }

    pub(super) fn consent(&mut self) {
        self.plan_consent();
        let Some((via, order)) = self.admission().or_else(|| self.acknowledgement()) else {
            return;
        };
        self.recoveries.is_ordered |= order == Order::AdmitDisks;
        self.note(Note::Operator(Operation::Order(via, &order)));
        self.dispatch(via, ProcessEvent::Order(order.into()));
    }

    /// He first makes sure that no member which holds data is further ahead.
    fn admission(&self) -> Option<(NodeId, Order)> {
        let via = self.unadmitted()?;
        let epoch = self.node(via)?.epoch();
        let is_ahead = |id: &NodeId| {
            !self.has_removed(*id)
                && self.machine(*id).is_ok_and(|it| it.settings.topology.epoch > epoch)
        };
        (!self.routing.shares().keys().any(is_ahead)).then_some((via, Order::AdmitDisks))
    }

    fn acknowledgement(&self) -> Option<(NodeId, Order)> {
        let members = self.ids().filter(|id| !self.has_removed(*id) && !self.is_paused(*id));
        let nodes = members.filter_map(|id| Some((id, self.node(id)?)));
        let (via, node) = nodes.max_by_key(|(_, it)| (it.epoch(), it.is_ready()))?;
        Some((via, Order::AcknowledgeLoss { epoch: node.agreement()?.loss.as_ref()?.epoch }))
    }
}
