//! Which messages of a proposal may use the reserve of a nearly full disk.
//!
//! A program may turn out to free space, like the script that releases a lock, but only after the
//! promises. So if a disk refuses those, the proposal reads whether the key has a value. If so, it
//! asks for them again, as a delete would. An Accept that frees nothing is still refused.

use super::{FollowUp, Phase, Proposal};
use crate::records::acceptor;
use quorate_api::Refused;

/// What a program knows of its key, once a disk has refused its promise.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Reserve {
    #[default]
    Unneeded,
    Asking,
    HasValue(bool),
}

impl Proposal {
    pub(super) fn may_use_reserve(&self) -> bool {
        let may_delete = self.command.is_delete() || self.reserve == Reserve::HasValue(true);
        match self.is_write() {
            false => self.repair.is_none(),
            true => may_delete && matches!(self.phase, Phase::Preparing { .. }),
        }
    }

    /// Too many owners have refused. Returns whether it reads the value next.
    pub(super) fn turn_to_reserve(&mut self, reason: &Refused) -> bool {
        let turns = *reason == Refused::DiskFull
            && self.reserve == Reserve::Unneeded
            && self.program().is_some()
            && matches!(self.phase, Phase::Preparing { .. })
            && !self.may_use_reserve();
        if turns {
            (self.reserve, self.follow_up) = (Reserve::Asking, Some(FollowUp::AttemptAgain));
        }
        turns
    }

    /// A majority has answered that read.
    pub(super) fn read_for_reserve(&mut self) {
        let Phase::Reading(latest) = &self.phase else { return };
        self.reserve = Reserve::HasValue(latest.record.as_ref().is_some_and(acceptor::has_value));
        self.follow_up = Some(FollowUp::AttemptAgain);
    }
}
