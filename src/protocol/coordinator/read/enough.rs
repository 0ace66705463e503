//! When a read has enough answers, and when it cannot get them any more.

use super::{FollowUp, Read, State};
use crate::coordinator::describe;
use crate::coordinator::purpose::{Purpose, handoff};
use crate::quorum::Quorum;
use crate::routing::Set;
use crate::step_context::StepContext;
use quorate_api::{Failure, Refused, RequestId};
use quorate_strategies::NodeId;

impl Read {
    /// Whether enough have answered: for damaged copies, all owners of an intact one. Stand-ins
    /// alone cannot say that there is no record.
    pub(super) fn is_answered(&self, ctx: &StepContext) -> bool {
        let shows = |it| !ctx.resolver.answer(it, ctx.wall_ms()).values.is_empty();
        let knows = !self.answered.minus(self.owners.stand_ins()).is_empty()
            || self.merged.as_ref().is_some_and(shows);
        (self.quorum.is_met(self.answered) && knows)
            || (self.purpose == Purpose::Rebuild
                && self.answered.union(self.unreadable) == self.owners.all()
                && self.may_rebuild(ctx))
    }

    /// Whether damaged copies may be replaced: fewer than W are damaged, or only one is.
    pub(super) fn may_rebuild(&self, ctx: &StepContext) -> bool {
        let w = ctx.settings.replication.w.needed(ctx.settings.replication.n);
        self.unreadable.len() < w.max(2)
    }

    /// An owner refuses or is slow. A handoff goes on with those that it cannot do without.
    pub(super) fn go_on_with_fewer(&mut self, ctx: &mut StepContext, id: RequestId) {
        let Purpose::Handoff { to } = self.purpose else { return };
        let (target, sources) = handoff(ctx, &self.owners, to);
        if self.state == State::Asking {
            self.quorum = sources.with(target);
            if self.is_answered(ctx) {
                self.decide(ctx, id);
            }
        } else if self.state == State::Repairing && !target.is_empty() {
            self.quorum = Quorum::each_of(target);
            self.finish_if_repaired(ctx);
        }
    }

    /// Whether it has ended without an owner that was asked. That one alone may have a write.
    pub fn has_left_out(&self) -> bool {
        self.state == State::Finished && self.answered != self.asked
    }

    /// Only stand-ins have answered, and nobody else is left.
    pub(super) fn fail_if_unknown(&mut self, ctx: &mut StepContext, id: RequestId) {
        let is_over = self.quorum.is_met(self.answered) && self.silent().is_empty();
        if self.state == State::Asking && is_over && !self.ask_another(ctx, id) {
            let needed = self.quorum.progress(self.answered).1;
            self.fail(ctx, Failure::TooFewReplicas { needed, alive: 0 });
        }
    }

    /// Too few owners can still answer. Starts over after a pause if the reason will pass,
    /// otherwise fails.
    pub(super) fn wait_or_fail(&mut self, ctx: &mut StepContext, from: NodeId, reason: &Refused) {
        let is_damaged = !self.unreadable.is_empty() && self.may_rebuild(ctx);
        if self.purpose == Purpose::Rebuild && is_damaged && !self.silent().is_empty() {
            return;
        }
        if matches!(reason, Refused::OtherEpoch { .. })
            || (is_damaged && self.purpose != Purpose::Rebuild)
        {
            self.resume_at_us = ctx.now.mono_us + self.pause_us;
            self.pause_us *= 2;
            self.follow_up.get_or_insert(FollowUp::LookAt(self.resume_at_us));
            return;
        }
        let ((acks, needed), reason) =
            (self.quorum.progress(self.answered), describe(from, reason));
        self.fail(ctx, Failure::Refused { acks, needed, reason, maybe_done: false });
    }

    /// Owners that the quorum can still count on.
    pub(super) fn may_still_answer(&self) -> Set {
        let taking_part = match self.state {
            State::Asking => self.answered,
            _ => self.up_to_date.union(self.repairing),
        };
        taking_part.union(self.silent())
    }
}
