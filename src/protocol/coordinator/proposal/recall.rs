//! The first attempt of a write that continues a streak: see `streaks.rs`.

use super::{FollowUp, Latest, Phase, Proposal, Round};
use crate::cluster::routing::Set;
use crate::context::StepContext;
use crate::coordinator::streaks;
use crate::records::acceptor::{ballots, is_copy};
use quorate_api::{Message, RequestId};
use quorate_strategies::conflict::Record;

impl Proposal {
    /// Asks this node's replica for the value of the round that it has won last. Returns whether
    /// there is such a round.
    pub(super) fn recall(&mut self, ctx: &mut StepContext, id: RequestId) -> bool {
        let won = self.streak.take().filter(|it| it.0 == self.epoch && self.is_write());
        let Some(((_, won), own)) = won.zip(self.owners.position(ctx.settings.id)) else {
            return false;
        };
        self.phase = Phase::Recalling { won };
        self.send(ctx, id, Set::one(own), |request| Message::Read { request });
        true
    }

    /// The replica has answered. None: it has refused, or has no record.
    pub(super) fn recalled(&mut self, ctx: &StepContext, record: Option<Record>) {
        let (Phase::Recalling { won }, true) = (&self.phase, ctx.now.mono_us < self.ends_us) else {
            return;
        };
        let won = *won;
        let record = record.filter(|it| ballots(it) == (won, won) && !is_copy(it));
        let (Some(ballot), true) = (streaks::successor(ctx, won), record.is_some()) else {
            self.attempts -= 1;
            self.follow_up = Some(FollowUp::AttemptAgain);
            return;
        };
        let round = Round { ballot, yields: self.follows.take().is_some(), is_prepared: false };
        self.phase = Phase::Preparing { round, latest: Latest::unconfirmed(record) };
        self.follow_up = Some(FollowUp::Decide);
    }
}
