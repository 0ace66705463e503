//! A partial scan goes on where another one fails, and reports each such place as a gap.
//!
//! | Obstacle | What it takes |
//! |---|---|
//! | Too few owners of a range answer | The merged copies of those that do, without a repair |
//! | The read of a disputed key fails | The same for that key |
//! | No owner of a range answers | Nothing, up to the end of the range or of the damage |
//!
//! Overload and a change of the epoch pass by themselves, so they make no gap.

use super::probe::Probe;
use super::round::{Listing, Round, State};
use super::{FollowUp, Phase, Scan};
use crate::cluster::storage::{self, last_token};
use crate::context::StepContext;
use bytes::Bytes;
use quorate_api::Failure;
use quorate_api::scan::{Gap, GapKind};
use quorate_strategies::Token;
use quorate_strategies::partitioning::TokenRange;
use std::ops::Range;

impl Listing {
    /// Takes the listed copies of the disputed keys among these candidates.
    pub(super) fn settle(&mut self, among: Range<usize>, failure: &Failure) {
        let mut tokens = None;
        for candidate in self.candidates.range_mut(among) {
            if let State::Disputed(listed) = &mut candidate.state {
                candidate.state = State::Unconfirmed(listed.take());
                let token = storage::token(&candidate.place).0;
                tokens.get_or_insert((token, token)).1 = token;
            }
        }
        let gap = |(first, last)| Gap::new(GapKind::Unconfirmed, first, last, failure.to_string());
        self.gaps.extend(tokens.map(gap));
    }
}

impl Scan {
    /// Reports the gaps of a listing as far as the position has moved on `from` an earlier one.
    pub(super) fn pass_gaps(&mut self, listing: &mut Listing, from: &Bytes) {
        if listing.gaps.is_empty() || self.position == *from {
            return;
        }
        let (first, last) = (storage::token(from).0, last_token(&self.position));
        listing.gaps.sort_by_key(|gap| gap.first_token);
        for gap in &listing.gaps {
            let (first, last) = (first.max(gap.first_token), last.min(gap.last_token));
            if first <= last {
                Gap::new(gap.kind, first, last, gap.reason.clone()).add_to(&mut self.page.gaps);
            }
        }
        listing.gaps.retain(|gap| gap.last_token > last);
    }

    /// The page has timed out without progress, and so would the next one. Returns the listing of
    /// those that have answered, if any have.
    pub(super) fn settle_for_less(
        &self,
        ctx: &StepContext,
        phase: Phase,
        timeout: &Failure,
    ) -> Option<Listing> {
        let mut listing = match phase {
            Phase::Gathering { listing, .. } => listing,
            Phase::Listing { round, .. } if self.probe.is_none() => {
                round.answered_part()?.compare(ctx, self.is_round_fresh(ctx))
            }
            _ => return None,
        };
        listing.settle(0..listing.candidates.len(), timeout);
        Some(listing)
    }

    /// Handles a complete round that has met damage on all owners, or looks for its end. Returns
    /// false for any other.
    pub(super) fn pass_damage(&mut self, ctx: &mut StepContext, round: &Round) -> bool {
        let (damage, from) = (round.damage(), storage::token(&self.position).0);
        match (&mut self.probe, damage) {
            (Some(probe), damage) => probe.tried(damage.is_none()),
            (None, None) => return false,
            // It may lie in a later range.
            (None, Some(_)) if self.effort.width > 1 => self.effort.width = 1,
            (None, Some((last, reason))) => self.probe = Some(Probe::new(from, last.0, reason)),
        }
        let mut is_passed = false;
        if let Some(probe) = &self.probe {
            is_passed = probe.next_token().is_none();
            let token = Token(probe.unreadable);
            let (before, behind) = storage::records_in(TokenRange { start: token, end: token });
            let position = if is_passed { behind } else { before };
            if position > self.position {
                let (last, reason) = (last_token(&position), probe.reason.clone());
                Gap::new(GapKind::Missing, from, last, reason).add_to(&mut self.page.gaps);
                self.position = position;
            }
        }
        if is_passed {
            self.reply(ctx, None);
        } else {
            self.follow_up = Some(FollowUp::AttemptAgain);
        }
        true
    }
}
