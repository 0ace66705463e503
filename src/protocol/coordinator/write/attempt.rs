//! One attempt of a write. Answers to earlier attempts do not count.

use super::{ClientRequest, State, Write};
use crate::cluster::routing::{Owners, Set};
use crate::context::StepContext;
use bytes::Bytes;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Attempt, Issued};

/// What the owners have answered to the current attempt.
#[derive(Default)]
pub(super) struct CurrentAttempt {
    /// Identifies the attempt in the version that an owner creates for it.
    pub name: Attempt,
    /// The owner that creates the version. None: the coordinator creates it.
    pub issuer: Option<usize>,
    /// When to stop counting on silent owners, after another has refused for the epoch.
    pub retry_at_us: Option<u64>,
    /// When it was asked.
    pub asked_us: u64,
    /// The new version, once it exists.
    pub issued: Option<Issued>,
    /// Owners that were sent a request.
    pub asked: Set,
    /// Those of them that pass it on in their data centre, and those that get it that way.
    pub relays: Set,
    pub relayed: Set,
    /// Until when relays are relied on.
    pub relays_until_us: Option<u64>,
    /// Owners that have stored the version durably.
    pub stored: Set,
    /// Owners that have refused the request.
    pub refused: Set,
    /// `lww`: owners that hold a newer version than this one.
    pub with_newer: Set,
    /// `lww`: the token of the newest version that they hold.
    pub newer_version: Bytes,
}

impl CurrentAttempt {
    /// Owners that have not answered yet.
    pub fn awaited(&self) -> Set {
        self.asked.minus(self.stored.union(self.refused))
    }
}

impl Write {
    /// The request without its level and timeout, for a read that rebuilds a copy of the same key.
    pub fn client(&self) -> ClientRequest {
        ClientRequest { level: None, timeout_ms: None, ..self.client.clone() }
    }

    pub fn is_waiting(&self) -> bool {
        self.state == State::Waiting
    }

    pub fn is_finished(&self) -> bool {
        match self.state {
            State::Waiting => false,
            State::Written { .. } => self.current.awaited().is_empty(),
            State::Failed => true,
        }
    }

    /// The owner of an increment has not answered within the attempt, and no other may be asked.
    pub(super) fn is_given_up(&self, ctx: &StepContext) -> bool {
        let CurrentAttempt { issuer, issued, refused, name, .. } = &self.current;
        ctx.now.mono_us >= self.ends_us
            && issued.is_none()
            && issuer.is_some_and(|_| refused.is_empty())
            && self.resume_at_us == u64::MAX
            && ctx.resolver_of(&self.client.key).attempted(*name).is_none()
    }

    /// Ends it no later than a write that begins now. Returns the deadline if that is a new one.
    pub fn hurry(&mut self, ctx: &StepContext) -> Option<u64> {
        let usual_us = u64::from(ctx.settings.timing.write_timeout_ms) * 1_000;
        let at_us = self.ends_us.max(ctx.now.mono_us + usual_us);
        (at_us < self.deadline_us).then(|| {
            self.deadline_us = at_us;
            at_us
        })
    }

    /// The size of the record that an owner has answered to an earlier attempt.
    pub fn kept_bytes(&self, ctx: &StepContext) -> usize {
        let kept = self
            .issued_before
            .as_ref()
            .filter(|_| ctx.resolver_of(&self.client.key).needs_record());
        kept.map_or(0, |issued| issued.record.bytes().len())
    }

    /// Whether some owner may have stored a version of it, or may still do so. Only one that was
    /// asked once, and has refused that message, certainly has not.
    pub(super) fn may_be_stored(&self) -> bool {
        self.maybe_done || !self.current.asked.minus(self.current.refused).is_empty()
    }

    /// Whether the client was told that the write is done.
    pub fn is_done(&self) -> bool {
        matches!(self.state, State::Written { .. })
    }

    /// When to give up on the owners that are silent. Each second attempt lengthens the context of
    /// the key, so an owner that is merely far away gets the time that it needs.
    pub(super) fn patient_until_us(&self, ctx: &StepContext) -> u64 {
        let usual_us = self.current.issuer.map_or(0, |_| ctx.membership.issued_after_us);
        // The other half is needed to send the version to the other owners.
        let most_us = self.ends_us.saturating_sub(ctx.now.mono_us) / 2;
        ctx.now.mono_us + self.hedge_after_us.max(most_us.min(2 * usual_us))
    }

    /// When the farthest of the owners that were just asked is late. Relays have their own time.
    pub(super) fn late_at_us(&self, ctx: &StepContext) -> u64 {
        let direct = self.current.awaited().minus(self.current.relays.union(self.current.relayed));
        let each =
            direct.positions().filter_map(|at| ctx.membership.round_trip_us(self.owners.at(at)));
        each.map(|us| ctx.late_at_us(ctx.now.mono_us, us, self.ends_us)).max().unwrap_or(0)
    }

    /// Brings its times forward. Returns the new deadline.
    pub fn age(&mut self, by_us: u64) -> u64 {
        for us in [&mut self.deadline_us, &mut self.ends_us, &mut self.young_until_us] {
            *us = us.saturating_sub(by_us);
        }
        self.deadline_us
    }

    /// The owners that were asked, and have not answered.
    pub fn awaited(&self) -> impl Iterator<Item = NodeId> {
        self.current.awaited().positions().map(|position| self.owners.at(position))
    }

    /// Whether it needs a majority, and the other owners that were asked are one.
    pub fn can_do_without(&self, owner: NodeId) -> bool {
        let others = self.current.asked.minus(self.current.refused);
        let is_met_without = |position| self.quorum.is_met(others.minus(Set::one(position)));
        self.quorum.is_majority_of(&self.owners)
            && self.owners.position(owner).is_some_and(is_met_without)
    }

    /// Counts the owners that have never acknowledged the write.
    pub fn count_unacknowledged(&self, ctx: &mut StepContext) {
        if self.state != State::Failed {
            ctx.counters.never_acknowledged += self.current.awaited().len() as u64;
        }
    }

    pub fn key(&self) -> &Bytes {
        &self.client.key
    }

    /// The participants, and who of them has the version. None: no owner lacks it.
    pub fn stored_by(&self) -> Option<(&Owners, Set)> {
        let stored = self.current.stored.minus(self.owners.stand_ins());
        let is_issued = self.current.issued.is_some() || self.issued_before.is_some();
        let may_lack = is_issued && stored != self.owners.all();
        may_lack.then_some((&self.owners, stored))
    }
}
