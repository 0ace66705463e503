//! An owner that cannot read its own copy of a record refuses to answer. The coordinator then
//! starts a second read, which rebuilds the copy. Client reads that need the copy wait for it.
//!
//! ```text
//!   ask all ─► refusal with a token ─► wait for one attempt ─► ask all ─► Merge with the token
//! ```
//!
//! It needs all other owners, since a write may have been acknowledged by the damaged copy and only
//! one other. After the wait no write in progress counts on that copy any more, unless it was used
//! again. Then the token is void: see `replica::damage`.
//!
//! If W copies are damaged, or a majority, all others may lack a write. Then the copies are not
//! replaced, and reads that need them fail. So with W = 1 no copy is ever replaced: it may be the
//! only one, and the error may pass.

use super::Read;
use crate::cluster::overlap::Overlap;
use crate::context::StepContext;
use crate::context::purpose::Purpose;
use crate::coordinator::FollowUp;
use quorate_strategies::NodeId;

/// The token of a damaged copy, and when the rebuild has first heard it.
pub(super) struct Token {
    of: NodeId,
    token: u64,
    heard_us: u64,
}

impl Read {
    pub(super) fn met_damage(&mut self, ctx: &StepContext, position: usize, token: u64) {
        let of = self.owners.at(position);
        self.unreadable.insert(position);
        if self.purpose != Purpose::Rebuild {
            self.follow_up = Some(FollowUp::Rebuild);
        } else if !self.tokens.iter().any(|it| (it.of, it.token) == (of, token)) {
            self.tokens.retain(|it| it.of != of);
            self.tokens.push(Token { of, token, heard_us: ctx.now.mono_us });
        }
    }

    /// Whether damaged copies may be replaced: they are no write quorum of any group.
    pub(super) fn may_rebuild(&self, ctx: &StepContext) -> bool {
        let is_damaged =
            |id| self.owners.position(id).is_some_and(|it| self.unreadable.contains(it));
        let owners = ctx.owners(&self.client.key);
        owners.groups().iter().all(|group| {
            let ids = group.positions().map(|position| &owners.as_slice()[position]);
            let guarantees = ctx.keyspaces.guarantees_of(&self.client.key);
            !Overlap::new(ctx.settings, ctx.routing, guarantees, ids).may_hide_a_write(is_damaged)
        })
    }

    /// When the owners may be asked for what replaces this copy, and its token.
    fn ripe(&self, ctx: &StepContext, position: usize) -> Option<(u64, u64)> {
        let heard = self.tokens.iter().find(|it| it.of == self.owners.at(position));
        let heard = heard.filter(|_| self.unreadable.contains(position))?;
        Some((heard.heard_us + ctx.attempt_us(), heard.token))
    }

    /// The token with which the merged record replaces this copy.
    pub(super) fn replaces(&self, ctx: &StepContext, position: usize) -> Option<u64> {
        let (at_us, token) = self.ripe(ctx, position)?;
        (at_us <= self.moments.asked_us).then_some(token)
    }

    /// Whether the owners were asked too early. Then they will be asked again.
    pub(super) fn waits_to_rebuild(&mut self, ctx: &StepContext) -> bool {
        let ripe = self.unreadable.positions().filter_map(|position| self.ripe(ctx, position));
        let latest_us = ripe.map(|(at_us, _)| at_us).max();
        let Some(at_us) = latest_us.filter(|us| *us > self.moments.asked_us) else { return false };
        (self.resume_at_us, self.follow_up) = (at_us, Some(FollowUp::LookAt(at_us)));
        true
    }
}
