//! When a read has enough answers, and when it cannot get them any more.

use super::{FollowUp, Read, State};
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::Set;
use crate::context::StepContext;
use crate::context::purpose::Purpose;
use crate::coordinator::describe;
use crate::coordinator::participants::{self, handoff};
use quorate_api::{Failure, Message, Refused, RequestId};
use quorate_strategies::NodeId;

impl Read {
    /// Whether enough live owners have not refused.
    pub(super) fn may_do_without(&self, ctx: &StepContext) -> bool {
        self.quorum.is_met(ctx.membership.alive(&self.owners).minus(self.refused))
    }

    /// Starts over, so that a nearly full disk takes the repair. False: that would not help, or no
    /// client waits for it.
    pub(super) fn turn_to_reserve(&mut self, ctx: &mut StepContext) -> bool {
        let is_awaited = self.is_waiting() && self.is_of_client();
        let turns = is_awaited && self.met_full_disk && !self.uses_reserve;
        if turns {
            self.uses_reserve = true;
            self.start_again(ctx);
        }
        turns
    }

    /// Whether enough have answered: for damaged copies, all owners of an intact one. Stand-ins
    /// alone cannot say that there is no record. Nobody repairs their copies, so they show one only
    /// when the live owners have had their time.
    pub(super) fn is_answered(&self, ctx: &StepContext) -> bool {
        let shows =
            |it| !ctx.resolver_of(&self.client.key).answer(it, ctx.wall_ms()).values.is_empty();
        let knows = !self.answered.minus(self.owners.stand_ins()).is_empty()
            || self.merged.as_ref().is_some_and(shows)
                && (self.hedge_at_us == u64::MAX || self.willing_owners(ctx).is_empty());
        (self.quorum.is_met(self.answered) && knows)
            || (self.purpose == Purpose::Rebuild
                && self.answered.union(self.unreadable) == self.owners.all()
                && self.may_rebuild(ctx))
    }

    pub(super) fn has_stand_ins(&self) -> bool {
        self.is_of_client() && !self.owners.stand_ins().is_empty()
    }

    pub(super) fn willing_owners(&self, ctx: &StepContext) -> Set {
        let alive = ctx.membership.alive(&self.owners).intersection(self.quorum.voters());
        alive.minus(self.refused.union(self.owners.stand_ins()))
    }

    /// When the nearest quorum would be late. A farther one that was asked gets no more time.
    pub(super) fn late_at_us(&self, ctx: &StepContext) -> u64 {
        let willing = ctx.membership.alive(&self.owners).minus(self.refused);
        let round_trip_us = ctx.membership.quorum_us(&self.owners, willing, self.quorum);
        ctx.late_at_us(self.last_asked_us, round_trip_us, self.deadline_us)
    }

    /// Those that were asked are slow: asks all others.
    pub(super) fn hedge(&mut self, ctx: &mut StepContext, id: RequestId) {
        let (now_us, asked) = (ctx.now.mono_us, self.asked);
        self.hedge_at_us = u64::MAX;
        for position in self.silent().positions() {
            ctx.membership.found_slow(self.owners.at(position), now_us);
        }
        while self.ask_another(ctx, id) {}
        ctx.counters.hedges += u64::from(self.asked != asked);
        self.go_on_with_fewer(ctx, id);
        if self.state == State::Asking && self.has_stand_ins() && self.is_answered(ctx) {
            self.decide(ctx, id);
        }
    }

    /// The selector's delay is over: asks a further owner for each one that is silent.
    pub fn hedge_early(&mut self, ctx: &mut StepContext, id: RequestId) {
        if self.state == State::Asking && self.resume_at_us == u64::MAX {
            let further = self.silent().positions().filter(|_| self.ask_another(ctx, id)).count();
            ctx.counters.hedges += u64::from(further > 0);
        }
    }

    /// An owner refuses or is slow. A handoff goes on with the others.
    pub(super) fn go_on_with_fewer(&mut self, ctx: &mut StepContext, id: RequestId) {
        if self.copy.is_some() && self.is_waiting() {
            return self.hand_to_the_others(ctx, id);
        }
        let Purpose::Handoff { to } = self.purpose else { return };
        let (target, sources) = handoff(&self.owners, to, 1);
        if self.state == State::Asking {
            self.quorum = sources.with(target);
            if self.is_answered(ctx) {
                self.decide(ctx, id);
            }
        } else if self.state == State::Repairing && !target.is_empty() {
            self.quorum = Quorum::each_of(target);
            self.finish_if_repaired(ctx, id);
        }
    }

    /// Each owner gets the copy as soon as it has answered. The end tells who has taken it.
    fn hand_to_the_others(&mut self, ctx: &mut StepContext, id: RequestId) {
        if std::mem::replace(&mut self.state, State::Repairing) == State::Asking {
            self.answered
                .minus(self.up_to_date)
                .positions()
                .for_each(|it| self.repair(ctx, id, it));
        }
        if !self.quorum.is_met(self.may_still_answer()) {
            self.quorum = Quorum::each_of(self.asked.minus(self.refused));
        }
        self.finish_if_repaired(ctx, id);
    }

    /// The owners that should have a copy by now, and have not taken it. None: that is not known.
    pub fn without_copy(&self, ctx: &StepContext) -> Option<Set> {
        let is_known = self.state == State::Finished && self.epoch == ctx.routing.epoch();
        let quorum = participants::quorum(self.purpose, ctx, &self.client, &self.owners)
            .ok()
            .filter(|_| is_known)?;
        let lacking = ctx.membership.alive(&self.owners).minus(self.up_to_date);
        Some(if quorum.is_met(self.up_to_date) { Set::default() } else { lacking })
    }

    /// A handoff that does not ask some of the other owners. None: no other is left.
    pub fn without(mut self, ctx: &StepContext, is_out: impl Fn(NodeId) -> bool) -> Option<Read> {
        let Purpose::Handoff { to } = self.purpose else { return Some(self) };
        let alive = ctx.membership.alive(&self.owners);
        for position in alive.positions().filter(|it| is_out(self.owners.at(*it))) {
            self.refused.insert(position);
        }
        let (rest, (target, sources)) = (alive.minus(self.refused), handoff(&self.owners, to, 1));
        (self.asked, self.quorum) = (self.refused, Quorum::each_of(rest.union(target)));
        sources.is_met(rest).then_some(self)
    }

    /// Whether a handoff has ended without an owner that may have the write, through no fault of
    /// the one to repair: one that was asked, or so many that an acknowledged write may be missing.
    pub fn has_left_out(&self, ctx: &StepContext, to: NodeId) -> bool {
        let willing = self.answered.minus(self.refused.union(self.repairing));
        let is_willing = self.owners.position(to).is_none_or(|it| willing.contains(it));
        let replication = &ctx.settings.replication;
        let others = self.owners.as_slice().iter().filter(|it| **it != to).count();
        let needed = (others + 1).saturating_sub(replication.needed(ctx.settings.write_level()));
        let has_all = handoff(&self.owners, to, needed).1.is_met(self.answered);
        (self.state == State::Finished || is_willing) && (self.answered != self.asked || !has_all)
    }

    /// The other owners that a handoff has waited for in vain.
    pub fn silent_sources(&self, to: NodeId) -> impl Iterator<Item = NodeId> {
        self.silent().positions().map(|it| self.owners.at(it)).filter(move |it| *it != to)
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
            let at_us = self.pause(ctx);
            self.follow_up.get_or_insert(FollowUp::LookAt(at_us));
            return;
        }
        if matches!(reason, Refused::Overloaded) && self.is_of_client() {
            let what = format!(
                "no room for the answer of {from} (`limits.in_flight`, `limits.buffer_mib`)"
            );
            return self.fail(ctx, Failure::Overloaded { what });
        }
        let ((acks, needed), reason) = (self.quorum.progress(self.done()), describe(from, reason));
        self.fail(ctx, Failure::Refused { acks, needed, reason, maybe_done: false });
    }

    /// Returns when it starts over.
    pub(super) fn pause(&mut self, ctx: &StepContext) -> u64 {
        self.resume_at_us = ctx.now.mono_us + self.pause_us;
        self.pause_us *= 2;
        self.resume_at_us
    }

    /// Drops all answers, and uses the owners of the current epoch.
    pub(super) fn start_over(&mut self, ctx: &StepContext) {
        self.owners = participants::of(self.purpose, ctx, &self.client);
        let quorum = participants::quorum(self.purpose, ctx, &self.client, &self.owners);
        self.quorum = quorum.unwrap_or(Quorum::all(&self.owners));
        (self.asked, self.answered, self.refused, self.retry_at_us) = Default::default();
        (self.unreadable, self.up_to_date, self.repairing, self.moments) = Default::default();
        (self.merged, self.state) = (self.copy.clone(), State::Asking);
        (self.epoch, self.resume_at_us) = (ctx.routing.epoch(), u64::MAX);
    }

    /// Messages get lost, so a client that waits longer than usual has them sent again. Returns
    /// when to call this next.
    pub(super) fn resend(&mut self, ctx: &mut StepContext, id: RequestId) -> u64 {
        if !self.is_waiting() || !self.is_of_client() {
            return u64::MAX;
        }
        if ctx.now.mono_us >= self.resend_at_us {
            for position in self.silent().positions() {
                let request = self.request(id, position);
                ctx.send(self.owners.at(position), Message::Read { request });
            }
            self.repairing.positions().for_each(|position| self.repair(ctx, id, position));
            self.resend_at_us = u64::MAX;
        }
        self.resend_at_us = self.resend_at_us.min(usual_deadline_us(ctx));
        self.resend_at_us
    }

    pub(super) fn is_of_client(&self) -> bool {
        matches!(self.purpose, Purpose::Reply | Purpose::Delete | Purpose::Scan { .. })
    }

    /// Ends it no later than a read that begins now. Returns the deadline if that is a new one.
    pub fn hurry(&mut self, ctx: &StepContext) -> Option<u64> {
        let at_us = usual_deadline_us(ctx);
        (self.is_of_client() && at_us < self.deadline_us).then(|| {
            self.deadline_us = at_us;
            at_us
        })
    }

    /// Owners that have done their part: they have answered, and stored the repair if there was
    /// one.
    pub(super) fn done(&self) -> Set {
        if self.state == State::Repairing { self.up_to_date } else { self.answered }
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

fn usual_deadline_us(ctx: &StepContext) -> u64 {
    ctx.now.mono_us + u64::from(ctx.settings.timing.read_timeout_ms) * 1_000
}
