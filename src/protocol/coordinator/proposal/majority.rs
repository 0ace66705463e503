//! A client's get first asks only a majority, like the read of any other key. It asks the other
//! owners if one of those differs, refuses, is disconnected, stays silent, or has stripped the
//! value.
//!
//! A get repairs nothing, so a stale owner costs each one a second round trip. Where that would
//! take long, all owners are asked at once.

use super::{CurrentAttempt, Phase, Proposal, Purpose};
use crate::cluster::routing::Set;
use crate::context::{OWN_TAG, StepContext};
use quorate_api::{Message, Reply, RequestId};
use quorate_config::ReadFanout;
use quorate_strategies::NodeId;

/// The longest round trip that may be taken twice.
const NEAR_US: u64 = 1_000;

impl Proposal {
    pub(super) fn ask_for_values(&mut self, ctx: &mut StepContext, id: RequestId) {
        let alive = ctx.membership.alive(&self.owners);
        let asks_all = ctx.settings.replication.read_fanout == ReadFanout::All
            || self.attempts > 1
            || self.purpose != Purpose::Reply
            || self.client.tag == OWN_TAG
            || !alive.positions().all(|at| ctx.membership.is_within(self.owners.at(at), NEAR_US));
        let mut asked = if asks_all { alive } else { Set::default() };
        while !self.quorum.is_met(asked)
            && let Some(next) =
                ctx.membership.reader(&self.owners, alive.minus(asked), ctx.now.mono_us)
        {
            asked.insert(next);
        }
        (self.current.asked, self.current.spare) = (asked, alive.minus(asked));
        self.ask_these(ctx, id, asked);
        if !asks_all {
            ctx.plan_read(id, &self.owners);
        }
    }

    fn ask_these(&self, ctx: &mut StepContext, id: RequestId, owners: Set) {
        for position in owners.positions().filter(|_| self.purpose == Purpose::Reply) {
            ctx.membership.selecting.asked(id, self.owners.at(position), ctx.now.mono_us);
        }
        self.send(ctx, id, owners, |request| Message::Read { request });
    }

    /// Returns whether any owner was left to ask.
    pub(super) fn ask_the_rest(&mut self, ctx: &mut StepContext, id: RequestId) -> bool {
        let rest = std::mem::take(&mut self.current.spare);
        if rest.is_empty() || !matches!(self.phase, Phase::Reading(_)) {
            return false;
        }
        self.current.asked = self.current.asked.union(rest);
        self.ask_these(ctx, id, rest);
        true
    }

    /// Whether a get may still hear from all owners, in its first attempt.
    pub(super) fn may_ask_all(&self, ctx: &StepContext) -> bool {
        let CurrentAttempt { asked, spare, refused, .. } = self.current;
        self.command.is_get()
            && self.purpose == Purpose::Reply
            && self.attempts == 1
            && ctx.settings.next.is_none()
            && asked.union(spare).minus(refused) == self.owners.all()
    }

    /// All answers so far are the same stripped record.
    pub(super) fn confirm_expiry(&mut self, ctx: &mut StepContext, id: RequestId) {
        if self.current.answered == self.owners.all() {
            self.conclude(ctx, None, Reply::Read(Default::default()));
        } else {
            self.ask_the_rest(ctx, id);
        }
    }

    fn silent(&self) -> Set {
        self.current.asked.minus(self.current.answered.union(self.current.refused))
    }

    /// Its patience is over. Returns whether the attempt goes on with further owners.
    pub(super) fn hedge(&mut self, ctx: &mut StepContext, id: RequestId) -> bool {
        let (silent, now_us) = (self.silent(), ctx.now.mono_us);
        if now_us >= self.ends_us || !self.ask_the_rest(ctx, id) {
            return false;
        }
        silent.positions().for_each(|at| ctx.membership.found_slow(self.owners.at(at), now_us));
        ctx.counters.hedges += 1;
        self.next_attempt_us = self.ends_us.min(now_us + self.patience_us);
        true
    }

    /// The selector's delay is over.
    pub fn hedge_early(&mut self, ctx: &mut StepContext, id: RequestId) {
        if self.is_waiting() && self.ask_the_rest(ctx, id) {
            ctx.counters.hedges += 1;
        }
    }

    pub fn disconnected(&mut self, ctx: &mut StepContext, id: RequestId, lost: NodeId) {
        let waits = self.owners.position(lost).is_some_and(|it| self.silent().contains(it));
        if waits && self.ask_the_rest(ctx, id) {
            ctx.counters.hedges += 1;
        }
    }
}
