//! The answers that a read counts must all have been true at about the same time.
//!
//! An owner may lose its disk after it has answered. It then waits for one attempt, and reads its
//! data from the others. If they get the record only after that, a single copy of it is left. So an
//! answer that is an attempt older than the latest one is confirmed, by a repair.

use super::{Read, State};
use crate::coordinator::purpose::Purpose;
use crate::routing::Set;
use crate::step_context::StepContext;
use quorate_api::RequestId;
use quorate_strategies::NodeId;

/// When the first and the latest answer were sent, and whose the latest one is.
#[derive(Default)]
pub(super) struct Moments {
    first_us: Option<u64>,
    latest_us: u64,
    latest: Set,
}

impl Read {
    /// An owner has told what it holds.
    pub fn heard(&mut self, from: NodeId, sent_us: u64) {
        let (Some(position), it) = (self.owners.position(from), &mut self.moments) else { return };
        it.first_us = Some(it.first_us.map_or(sent_us, |first_us| first_us.min(sent_us)));
        if sent_us >= it.latest_us {
            (it.latest_us, it.latest) = (sent_us, Set::one(position));
        }
    }

    /// This node's clock has missed so much time. Returns the new deadline.
    pub fn age(&mut self, by_us: u64) -> u64 {
        self.moments.first_us = self.moments.first_us.map(|us| us.saturating_sub(by_us));
        self.deadline_us = self.deadline_us.saturating_sub(by_us);
        self.deadline_us
    }

    pub(super) fn finish_if_repaired(&mut self, ctx: &mut StepContext, id: RequestId) {
        if self.quorum.is_met(self.up_to_date) {
            self.finish_or_confirm(ctx, id);
        }
    }

    /// Enough owners have had the record. Replies, unless some of them must say so again.
    pub(super) fn finish_or_confirm(&mut self, ctx: &mut StepContext, id: RequestId) {
        let Moments { first_us, latest_us, latest } = self.moments;
        let are_apart = first_us.is_some_and(|us| latest_us - us > ctx.attempt_us());
        let old = self.up_to_date.minus(latest).minus(self.owners.stand_ins());
        let is_shown = self.purpose == Purpose::Reply && self.merged.is_some();
        if !(are_apart && is_shown)
            || old.is_empty()
            || self.quorum.is_met(self.up_to_date.minus(old))
        {
            return self.finish(ctx);
        }
        (self.state, self.up_to_date) = (State::Repairing, self.up_to_date.minus(old));
        self.moments.first_us = Some(latest_us);
        old.positions().for_each(|position| self.repair(ctx, id, position));
    }
}
