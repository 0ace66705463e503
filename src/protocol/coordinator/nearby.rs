//! Hints and anti-entropy prefer sources in this node's data centre.

use super::Coordinator;
use crate::cluster::routing::Owners;
use crate::context::StepContext;
use crate::context::purpose::Purpose;
use quorate_api::Level;
use quorate_strategies::NodeId;

impl Coordinator {
    /// Precedes a hint for `node`. `is_here`: an owner in this data centre has what it lacks.
    pub(super) fn note_source(&mut self, ctx: &StepContext, node: NodeId, is_here: bool) {
        if !is_here || !ctx.settings.replication.is_per_center() {
            self.repairable_here.remove(&node);
        } else if !self.handoff.has_hints_for(node) {
            self.repairable_here.insert(node);
        }
    }

    /// The level of a background read: a local one for a handoff that needs no remote source.
    pub(super) fn background_level(&self, purpose: Purpose) -> Option<Level> {
        matches!(purpose, Purpose::Handoff { to } if self.repairable_here.contains(&to))
            .then_some(Level::LocalOne)
    }
}

/// The node to repair and the local owners. All owners, if a local one is down or ranges move.
pub(super) fn owners(ctx: &StepContext, key: &[u8], to: NodeId) -> Owners {
    let all = ctx.owners(key);
    let is_local = |id| ctx.routing.locations.are_together(id, ctx.settings.id);
    let near =
        Vec::from_iter(all.as_slice().iter().copied().filter(|id| *id == to || is_local(*id)));
    let are_up = near.iter().all(|id| ctx.membership.health(*id).is_alive());
    if are_up && near.len() > 1 && ctx.settings.next.is_none() { Owners::new(&near) } else { all }
}
