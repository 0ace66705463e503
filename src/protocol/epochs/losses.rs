//! Records a possible loss in the agreement, and removes it when an operator has acknowledged it.
//!
//! A node that finds too few whole sources for a range serves it only after that record: see
//! [`crate::streaming`]. Each step is an epoch, so no request is under way across it.
//!
//! ```text
//!   recorded ──► acknowledged ──► the affected owners read each other ──► ended
//! ```
//!
//! Without that reading, a majority that has refilled its disks could overrule a linearizable value
//! that is on a folder which was put back since.

use super::Epochs;
use super::fence::REPEAT_US;
use super::orders::{Progress, Pursuit, undecided};
use crate::cluster::topology::EpochState;
use crate::health::view::View;
use quorate_api::Failure;
use quorate_api::loss::Loss;
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

impl Epochs {
    #[inline]
    pub fn loss(&self) -> Option<&Loss> {
        self.agreement()?.loss.as_ref()
    }

    /// Proposes the loss that this node has found. It is added to one that is in force. Also
    /// proposes the end of one that is over.
    pub fn record_loss(&mut self, view: &View) {
        if self.proposed.is_some() || view.now_us < self.next_loss_us || view.refusal().is_some() {
            return;
        }
        let Some(bootstrap) = view.bootstrap else { return self.end_loss(view) };
        let nodes = bootstrap.unrecorded_loss();
        if nodes.is_empty() {
            return;
        }
        self.next_loss_us = view.now_us + REPEAT_US;
        self.revise(view, |next| {
            let loss = next.loss.get_or_insert_with(|| Loss::new(0, Default::default()));
            (loss.epoch, loss.acknowledged_in) = (view.epoch() + 1, None);
            loss.nodes.extend(nodes);
        });
    }

    /// The first reader proposes it, and the others only when that has failed to.
    fn end_loss(&mut self, view: &View) {
        let Some((loss, epoch)) = self.loss().and_then(|it| Some((it, it.acknowledged_in?))) else {
            return;
        };
        let readers = readers(view, loss);
        let are_done = readers.iter().all(|id| view.membership.epoch_of(*id) >= epoch);
        let is_first = readers.first() == Some(&view.settings.id);
        let were_done = std::mem::replace(&mut self.is_loss_over, are_done);
        if are_done {
            self.next_loss_us = view.now_us + REPEAT_US;
            if is_first || were_done {
                self.revise(view, |next| next.loss = None);
            }
        }
    }

    /// The operator has seen the loss as it was recorded in this epoch, and no later one.
    pub(super) fn acknowledge(
        &mut self,
        view: &View,
        order: &mut Pursuit,
        epoch: u64,
    ) -> Result<Progress, Failure> {
        let readers = match self.loss() {
            _ if view.epoch() < epoch => {
                return Ok(Progress::Waits(format!("this node has not heard of epoch {epoch}")));
            }
            None => return Ok(Progress::Done),
            Some(loss) if loss.epoch != epoch => {
                let why = format!("the record has changed meanwhile, and now says: {loss}");
                return Err(Failure::Invalid(why));
            }
            Some(loss) if loss.acknowledged_in.is_some() => return Ok(Progress::Done),
            Some(loss) => readers(view, loss),
        };
        if let Some(id) = readers.iter().find(|id| !view.health(**id).is_alive()) {
            return Ok(Progress::Waits(format!(
                "{id} is down, and may have the latest values of linearizable keys; start it, or \
                 name it as lost"
            )));
        }
        // It would begin again, and record the loss once more.
        if let Some(id) = readers.iter().find(|id| view.membership.epoch_of(**id) < epoch) {
            return Ok(Progress::Waits(format!("{id} still reads its data from the others")));
        }
        if order.takes_turn(view, self) {
            self.revise(view, |next| match &mut next.loss {
                Some(loss) if !readers.is_empty() => loss.acknowledged_in = Some(view.epoch() + 1),
                loss => *loss = None,
            });
        }
        Ok(undecided())
    }

    /// Notes in the loss of a proposed state if keys have other owners in that.
    pub(super) fn note_move(&self, view: &View, state: &mut EpochState) {
        let (Some(own), Some(next)) = (self.agreement(), &mut state.agreement) else { return };
        let has_moved = state.members.members != view.settings.topology.members
            || next.settings.factor() != own.settings.factor()
            || next.placement != own.placement;
        if let Some(loss) = next.loss.as_mut().filter(|it| has_moved && !it.has_moved) {
            (loss.has_moved, next.revision) = (true, own.revision + 1);
        }
    }
}

/// The members that must read each other before a loss ends. Repair does that for other keys.
fn readers(view: &View, loss: &Loss) -> BTreeSet<NodeId> {
    match view.keyspaces.locks() {
        [] => BTreeSet::new(),
        _ => view.routing.affected_owners(loss),
    }
}
