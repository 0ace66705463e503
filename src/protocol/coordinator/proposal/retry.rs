//! When an operation on a linearizable key tries again, and when it gives up.

use super::{CurrentAttempt, FollowUp, Phase, Proposal, QUICK_READS, usual_ms};
use crate::Branch;
use crate::context::{OWN_TAG, StepContext};
use crate::coordinator::wheel::TICK_US;
use crate::coordinator::{describe, streaks};
use quorate_api::{Ballot, Failure, Message, Refused, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{LOGICAL_BITS, Record};
use xxhash_rust::xxh3::xxh3_64;

const NO_TURN: &str = "timed out waiting for other operations on this linearizable key";

const OVERTAKEN: &str = "timed out because of contention with other nodes on this linearizable key";

/// What one of many writes may get of a busy disk.
const SLOW_BYTES_PER_US: u64 = 1;

impl Proposal {
    /// Whether it would propose in its next attempt, and may not yet.
    pub fn wants_turn(&self) -> bool {
        let reads_first =
            !self.is_write() || self.command.is_often_skipped() && self.client.tag != OWN_TAG;
        let has_read = !reads_first || self.attempts >= QUICK_READS + self.unanswered;
        !self.has_turn && has_read && !self.is_census()
    }

    /// Further reads would find the same.
    pub(super) fn stop_reading(&mut self) {
        self.attempts = self.attempts.max(QUICK_READS + self.unanswered);
    }

    /// When it fails, if nothing else happens.
    fn due_us(&self) -> u64 {
        let is_queued =
            matches!(self.phase, Phase::Queued) && self.is_write() && !self.command.maybe_done();
        if is_queued { self.turn_us.min(self.deadline_us) } else { self.deadline_us }
    }

    /// It waits for its turn. Returns when `sweep` must be called.
    pub fn queue(&mut self) -> u64 {
        (self.current, self.next_attempt_us) = (CurrentAttempt::default(), u64::MAX);
        self.phase = Phase::Queued;
        self.due_us()
    }

    /// Ends it no later than an operation that begins now. Returns the deadline if it is a new one.
    pub fn hurry(&mut self, ctx: &StepContext) -> Option<u64> {
        let usual_us = u64::from(usual_ms(ctx, self.is_write())) * 1_000;
        let at_us = self.ends_us.max(ctx.now.mono_us + usual_us);
        (at_us < self.deadline_us).then(|| {
            self.deadline_us = at_us;
            at_us
        })
    }

    /// Promises wait for disks, so they may take longer than reads.
    pub(super) fn expect_promises(&mut self, ctx: &mut StepContext) {
        let backoff_us = std::mem::take(&mut ctx.membership.backoff_us);
        self.inherited |= backoff_us > 0;
        self.patience_us = self.patience_us.max(2 * ctx.membership.majority_us[1]).max(backoff_us);
    }

    /// The second round takes as long as the first one, and longer for a large value. Returns
    /// from when on the value may be sent again.
    pub(super) fn expect_votes(&mut self, ctx: &StepContext, record: &Record) -> u64 {
        let now_us = ctx.now.mono_us;
        let due_us = now_us + 2 * (now_us - self.current.began_us);
        self.next_attempt_us = self.next_attempt_us.max(self.ends_us.min(due_us));
        let storing_us = record.bytes().len() as u64 / SLOW_BYTES_PER_US;
        now_us + storing_us.min(ctx.attempt_us() / 4)
    }

    /// Sends an Accept again that no rival has overtaken. A new attempt would make busy owners
    /// store the value again, and ignore their votes. Returns whether this attempt goes on.
    fn resend_accept(&mut self, ctx: &mut StepContext, id: RequestId) -> bool {
        let Phase::Accepting { round, record, resend_us, .. } = &self.phase else { return false };
        let (now_us, ballot) = (ctx.now.mono_us, round.ballot);
        let is_open = self.current.refused.is_empty()
            && self.current.asked == ctx.membership.alive(&self.owners)
            && self.epoch == ctx.routing.epoch()
            && now_us < self.ends_us;
        if !is_open {
            return false;
        }
        if now_us >= *resend_us {
            let accept = |request| Message::Accept { request, ballot, record: record.clone() };
            self.send(ctx, id, self.current.asked.minus(self.current.answered), accept);
            self.current.is_in_doubt = true;
        }
        self.next_attempt_us = self.ends_us.min(now_us + self.patience_us);
        true
    }

    /// The next operations need not find out again how long a majority takes.
    pub(super) fn note_round_trip(&self, ctx: &mut StepContext) {
        // An answer comes after the patience only if this node itself has stood still.
        let took_us = ctx.now.mono_us - self.current.began_us;
        let took_us = took_us.min(self.patience_us).min(ctx.attempt_us() / 4);
        for usual_us in &mut ctx.membership.majority_us[..=usize::from(self.has_turn)] {
            *usual_us = took_us.max(*usual_us - *usual_us / 8);
        }
    }

    pub fn refused(&mut self, ctx: &mut StepContext, id: RequestId, from: NodeId, reason: Refused) {
        if let Phase::Recalling { .. } = self.phase {
            return self.recalled(ctx, None);
        }
        let Some(position) = self.owners.position(from) else { return };
        if !self.is_waiting() || !self.current.refused.insert(position) {
            return;
        }
        self.ask_the_rest(ctx, id);
        self.current.is_in_doubt |= reason.may_have_issued();
        if let Refused::OtherBallot { promised } = reason {
            self.highest = self.highest.max(promised);
            self.current.is_contended = true;
            // Only a higher ballot can repair that owner.
            if let Phase::Repairing { .. } = self.phase {
                self.stop_reading();
            }
        }
        let is_needed =
            self.repair.as_ref().is_some_and(|it| [it.to, ctx.settings.id].contains(&from));
        if !is_needed && self.quorum.is_met(self.current.asked.minus(self.current.refused)) {
            return;
        }
        if self.current.is_contended {
            ctx.reached(Branch::ContendedKey);
            return self.try_later(ctx, id);
        }
        if matches!(reason, Refused::OtherEpoch { .. } | Refused::EarlierIncarnation) {
            return self.try_later(ctx, id);
        }
        if self.turn_to_reserve(&reason) {
            return;
        }
        // Each owner was sent this Accept once, and nothing else under its id. So if all refuse,
        // none has the value, and the writes in it are certainly not done.
        if let Phase::Accepting { version, .. } = &self.phase
            && self.command.maybe_done()
            && self.current.answered.is_empty()
            && !self.current.is_in_doubt
        {
            if self.current.refused != self.current.asked {
                return;
            }
            self.command.retract(version);
            self.follow_up = Some(FollowUp::Retract { round: version.clone() });
        }
        let (acks, needed) = self.quorum.progress(self.current.answered);
        let (what, maybe_done) = (describe(from, &reason), self.command.maybe_done());
        let failure = match reason {
            Refused::Overloaded if !maybe_done => Failure::Overloaded { what },
            _ => Failure::Refused { acks, needed, reason: what, maybe_done },
        };
        self.fail(ctx, failure);
    }

    /// How far its ballot is dated ahead, once rivals have held it up for long. That reserves the
    /// key: younger proposals are refused, and wait until the ballot's time.
    pub(super) fn seniority(&self, ctx: &StepContext) -> u64 {
        if self.highest == Ballot::default() {
            return 0;
        }
        let overdue_us = ctx.now.mono_us.saturating_sub(self.arrived_us + ctx.attempt_us() / 16);
        (overdue_us / 2).min(ctx.attempt_us() / 8) << LOGICAL_BITS
    }

    /// For how long a rival has reserved the key. A ballot further ahead is of a wrong clock.
    fn reserved_us(&self, ctx: &StepContext) -> u64 {
        let ahead = self.highest.number.saturating_sub(ctx.clock.peek(ctx.now.wall_us));
        let (us, is_own) = (ahead >> LOGICAL_BITS, streaks::is_own(ctx, self.highest));
        if is_own || us > ctx.attempt_us() / 8 { 0 } else { us }
    }

    /// Tries again, from the second time on after a random pause. So if two coordinators propose
    /// for the same key, one of them will succeed.
    pub(super) fn try_later(&mut self, ctx: &StepContext, id: RequestId) {
        let yields = match self.phase {
            Phase::Preparing { round, .. } | Phase::Accepting { round, .. } => {
                round.yields && self.current.is_contended
            }
            _ => false,
        };
        let reserved_us = self.reserved_us(ctx);
        if self.attempts == 1 && !yields && reserved_us == 0 {
            self.follow_up = Some(FollowUp::AttemptAgain);
            return;
        }
        // A rival needs some round trips to end. A get that only reads may have a long wait.
        let (took_us, doublings) =
            if self.has_turn { (ctx.now.mono_us - self.current.began_us, 6) } else { (0, 10) };
        let rounds_us = ctx.attempt_us().min(took_us * u64::from(self.attempts.min(8)));
        let most_us = rounds_us.max(1_000 << self.attempts.min(doublings));
        let random = xxh3_64(&(id ^ ctx.now.mono_us).to_le_bytes());
        let pause_us = if yields {
            // The rival gets time for a few rounds. Nodes that woke in the same tick would collide.
            let round_us = (2 * ctx.membership.majority_us[1]).min(ctx.attempt_us() / 8);
            round_us + random % (4 * round_us.max(TICK_US)).min(ctx.attempt_us() / 8).max(1)
        } else {
            random % most_us
        };
        self.next_attempt_us = ctx.now.mono_us + pause_us.max(reserved_us);
        self.follow_up = Some(FollowUp::LookAt(self.next_attempt_us));
    }

    /// Does what is due now. Returns when to call this again, or None if the request has ended.
    pub fn sweep(&mut self, ctx: &mut StepContext, id: RequestId) -> Option<u64> {
        let now_us = ctx.now.mono_us;
        if !self.is_waiting() {
            return None;
        }
        if now_us >= self.due_us() {
            let (acks, needed) = self.quorum.progress(self.current.answered);
            let maybe_done = self.command.maybe_done();
            let failure = match self.phase {
                Phase::Queued if !maybe_done => Failure::Overloaded { what: NO_TURN.to_string() },
                _ if !maybe_done && self.highest != Ballot::default() => {
                    Failure::Overloaded { what: OVERTAKEN.to_string() }
                }
                _ => Failure::TimedOut { acks, needed, maybe_done },
            };
            // Disks may be slow. If patience has not helped, messages were lost instead.
            let is_unanswered = matches!(failure, Failure::TimedOut { maybe_done: false, .. });
            if is_unanswered && self.has_turn && !self.inherited {
                ctx.membership.backoff_us = self.patience_us.min(ctx.attempt_us() / 2);
            }
            self.fail(ctx, failure);
            return None;
        }
        if !matches!(self.phase, Phase::Queued)
            && now_us >= self.next_attempt_us
            && !self.hedge(ctx, id)
        {
            // Without another coordinator, the cause must be that answers took too long.
            let has_majority = self.quorum.is_met(self.current.answered);
            if !self.current.is_contended && !self.current.asked.is_empty() && !has_majority {
                self.patience_us = (2 * self.patience_us).min(ctx.attempt_us());
            }
            let is_reading = matches!(self.phase, Phase::Reading(_));
            if is_reading && self.repair.is_some() && !self.lacks_owner(ctx) {
                // A third owner is silent, and a repair has no time to wait for it again.
                self.stop_reading();
            } else if is_reading && !has_majority {
                self.unanswered += 1;
            }
            if !self.resend_accept(ctx, id) {
                self.next_attempt_us = u64::MAX;
                self.follow_up = Some(FollowUp::AttemptAgain);
            }
        }
        Some(self.next_attempt_us.min(self.due_us()))
    }
}
