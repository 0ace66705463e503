//! Operations of one node take turns to propose for a linearizable key. Concurrent proposals would
//! only overtake each other.
//!
//! Writes wait in their order, and one get waits beside them. The turn goes from one kind to the
//! other, so neither shuts the other out. Further gets read again meanwhile: after the turn of a
//! get the owners agree.

use super::{Coordinator, Pending};
use crate::step_context::StepContext;
use bytes::Bytes;
use quorate_api::RequestId;
use std::collections::VecDeque;

/// Who waits for the turn. Some of them may have ended since.
#[derive(Default)]
pub(super) struct Waiting {
    get: Option<RequestId>,
    writes: VecDeque<RequestId>,
    /// Whether a get has the turn.
    follows_get: bool,
}

impl Waiting {
    fn next(&mut self) -> Option<RequestId> {
        let is_of_get = self.get.is_some() && (!self.follows_get || self.writes.is_empty());
        if is_of_get { self.get.take() } else { self.writes.pop_front() }
    }
}

impl Coordinator {
    /// Gives a request the turn, if it wants that. Returns until when it waits if it has to.
    pub(super) fn waits_for_turn(&mut self, id: RequestId) -> Option<u64> {
        let Some(Pending::Proposal(proposal)) = self.pending.get_mut(id) else { return None };
        if !proposal.wants_turn() {
            return None;
        }
        let Some(waiting) = self.turns.get_mut(proposal.key()) else {
            let nobody = Waiting { follows_get: !proposal.is_write(), ..Waiting::default() };
            self.turns.insert(proposal.key().clone(), nobody);
            proposal.has_turn = true;
            return None;
        };
        match (proposal.is_write(), waiting.get) {
            (true, _) => waiting.writes.push_back(id),
            (false, None) => waiting.get = Some(id),
            (false, Some(_)) => return None,
        }
        let until_us = proposal.queue();
        while waiting.writes.pop_front_if(|id| !self.pending.contains(*id)).is_some() {}
        Some(until_us)
    }

    /// The proposal that had the turn has ended. Begins the next one.
    pub(super) fn pass_turn(&mut self, ctx: &mut StepContext, key: &Bytes) {
        let Some(waiting) = self.turns.get_mut(key) else { return };
        while let Some(id) = waiting.next() {
            if let Some(Pending::Proposal(next)) = self.pending.get_mut(id) {
                (next.has_turn, waiting.follows_get) = (true, !next.is_write());
                return self.start(ctx, id);
            }
        }
        self.turns.remove(key);
    }
}
