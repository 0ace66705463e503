//! The answers that a read counts must all have been true at about the same time.
//!
//! An owner may lose its disk after it has answered. It then waits for one attempt, and reads its
//! data from the others. If they get the record only after that, a single copy of it is left. So an
//! answer that is an attempt older than the latest one is confirmed once, by a repair.
//!
//! # Caveats
//!
//! * If two owners lose their disks during one read, the next read may show an older value.
//! * A read whose answers are that far apart takes up to twice as long.

use super::{Read, State};
use crate::cluster::routing::Set;
use crate::context::StepContext;
use crate::context::purpose::Purpose;
use crate::time::peer_clocks::Sender;
use quorate_api::RequestId;
use quorate_strategies::NodeId;

/// When the owners were asked, when the first and the latest answer were sent,
/// and whose the latest one is.
#[derive(Default)]
pub(super) struct Moments {
    pub asked_us: u64,
    first_us: Option<u64>,
    latest_us: u64,
    /// Empty if nobody knows how old that one is.
    latest: Set,
    are_confirmed: bool,
}

impl Read {
    /// An owner has told what it holds.
    pub(in crate::coordinator) fn heard(
        &mut self,
        ctx: &StepContext,
        from: NodeId,
        sender: Sender,
    ) {
        let (Some(position), it) = (self.owners.position(from), &mut self.moments) else { return };
        let sent_us = sender.sent_us.min(ctx.now.mono_us);
        let earliest_us = sender.earliest_us.max(it.asked_us).min(sent_us);
        it.first_us = Some(it.first_us.map_or(earliest_us, |us| us.min(earliest_us)));
        if sent_us >= it.latest_us {
            let is_dated = sent_us - earliest_us <= ctx.attempt_us();
            it.latest = if is_dated { Set::one(position) } else { Set::default() };
            it.latest_us = sent_us;
        }
    }

    /// This node's clock has missed so much time. Returns the new deadline.
    pub fn age(&mut self, by_us: u64) -> u64 {
        self.moments.first_us = self.moments.first_us.map(|us| us.saturating_sub(by_us));
        self.moments.asked_us = self.moments.asked_us.saturating_sub(by_us);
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
        let Moments { first_us, latest_us, latest, are_confirmed, .. } = self.moments;
        let are_apart =
            !are_confirmed && first_us.is_some_and(|us| latest_us - us > ctx.attempt_us());
        let old = self.up_to_date.minus(latest).minus(self.owners.stand_ins());
        let is_shown =
            matches!(self.purpose, Purpose::Reply | Purpose::Scan { .. }) && self.merged.is_some();
        if !(are_apart && is_shown)
            || old.is_empty()
            || self.quorum.is_met(self.up_to_date.minus(old))
        {
            return self.finish(ctx);
        }
        (self.state, self.up_to_date) = (State::Repairing, self.up_to_date.minus(old));
        self.moments.are_confirmed = true;
        old.positions().for_each(|position| self.repair(ctx, id, position));
    }
}
