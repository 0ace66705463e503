//! A node with an empty disk finds out whether its epoch is still the present one.
//!
//! It has forgotten which changes of the members it took part in. Together with nodes that have
//! missed one, it would be a quorum of an epoch that is over. It would also copy their records,
//! among them keys that were deleted since.
//!
//! An epoch ends by the votes of most of its committee. So it has not ended if enough members of
//! the committee are still in it, have their disks, and have not voted on the end of a move.
//!
//! # Caveats
//!
//! * If most of the committee are empty, as in a new cluster, all of it must answer, and is
//!   believed.

use super::routing::Routing;
use super::storage::SYSTEM_PREFIX;
use super::{Effect, Now};
use quorate_api::Message;
use quorate_strategies::NodeId;

/// Between two questions to the same member.
const AGAIN_US: u64 = 50_000;

#[derive(Clone, Copy)]
pub(super) struct Answer {
    pub is_new: bool,
    pub is_undecided: bool,
}

#[derive(Default)]
pub(super) struct EpochCheck {
    /// Differs from that of earlier incarnations and epochs.
    id: u64,
    /// The other members of the committee, with their best answers.
    answers: Vec<(NodeId, Option<Answer>)>,
    /// So many of them overlap with every majority.
    needed: usize,
    again_us: u64,
}

impl EpochCheck {
    pub fn new(routing: &Routing, own: NodeId, now: Now) -> Self {
        let committee = routing.owners(SYSTEM_PREFIX);
        let answers = committee.iter().filter(|id| **id != own).map(|id| (*id, None)).collect();
        let id = now.wall_us ^ routing.epoch() << 52;
        EpochCheck { id, answers, needed: committee.len().div_ceil(2), again_us: 0 }
    }

    /// No client can have written in a later epoch with the help of the lost disk.
    pub fn is_passed(&self) -> bool {
        let decided = || self.answers.iter().filter_map(|it| it.1).filter(|it| !it.is_undecided);
        decided().filter(|it| !it.is_new).count() >= self.needed
            || decided().count() == self.answers.len()
    }

    /// The node may read what the committee has accepted. If the next epoch is being decided, the
    /// others may need its vote for that.
    pub fn allows_reading(&self) -> bool {
        let answers = || self.answers.iter().filter_map(|it| it.1);
        answers().filter(|it| !it.is_new).count() >= self.needed
            || answers().count() == self.answers.len()
    }

    pub fn ask(&mut self, now: Now, epoch: u64, out: &mut Vec<Effect>) {
        if self.is_passed() || now.mono_us < self.again_us {
            return;
        }
        self.again_us = now.mono_us + AGAIN_US;
        // A member that was only about to propose forgets that when it restarts.
        let may_change = |it: Answer| it.is_new || it.is_undecided;
        for (to, _) in self.answers.iter().filter(|it| it.1.is_none_or(may_change)) {
            out.push(Effect::Send { to: *to, message: Message::AskEpoch { id: self.id, epoch } });
        }
    }

    pub fn answered(&mut self, from: NodeId, id: u64, answer: Answer) {
        let known = self.answers.iter_mut().find(|it| it.0 == from).filter(|_| id == self.id);
        if let Some((_, known)) = known
            && (known.is_none() || !answer.is_undecided && !answer.is_new)
        {
            *known = Some(answer);
        }
    }
}
