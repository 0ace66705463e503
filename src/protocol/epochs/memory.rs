//! The partitioner's state in the agreement. A proposer computes the next one when a move begins,
//! and it takes effect with the members and the factor that it was computed for.

use super::Epochs;
use crate::cluster::topology::EpochState;
use crate::health::view::View;
use quorate_api::placement::{PlacementState, REBALANCING};
use quorate_strategies::Topology;

impl Epochs {
    /// Gives a proposed epoch in which ranges move the state for its next members.
    ///
    /// # Errors
    /// If the partitioner breaks its contract.
    pub(super) fn remember_move(&self, view: &View, state: &mut EpochState) -> Result<(), String> {
        let agreement = state.agreement.as_ref().filter(|it| it.features.contains(REBALANCING));
        let (Some(agreement), Some(members)) = (agreement, &state.members.next) else {
            return Ok(());
        };
        let (settings, factor) = (view.settings, agreement.settings.factor());
        let members = Topology::new(view.epoch(), members.clone());
        let is_under_way = settings.next.as_ref() == Some(&members)
            && settings.replication.next_factor == agreement.next_factor;
        if !is_under_way {
            let before = (&settings.topology, &factor);
            let after = (&members, agreement.next_factor.as_ref().unwrap_or(&factor));
            let next = agreement.placement.following(&settings.partitioning, before, after, None);
            self.set_next_placement(state, next.map_err(|it| format!("for this change, {it}"))?);
        }
        Ok(())
    }

    pub(super) fn set_next_placement(&self, state: &mut EpochState, next: PlacementState) {
        let Some(agreement) = &mut state.agreement else { return };
        let next = Some(next).filter(|it| *it != agreement.placement);
        if next != agreement.next_placement {
            agreement.next_placement = next;
            agreement.revision = self.agreement().map_or(0, |it| it.revision) + 1;
        }
    }
}
