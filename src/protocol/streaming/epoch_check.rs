//! Admits a node with an empty disk, once it is certain that its epoch is still the present one.
//!
//! It has forgotten which changes of the members it took part in. Together with nodes that have
//! missed one, it would be a quorum of an epoch that is over. It would also copy their records,
//! among them keys that were deleted since.
//!
//! An epoch ends by the votes of most of its committee. So it has not ended if enough members of
//! the committee are still in it, have their disks, and have not voted on the end of a move.
//!
//! If too few are whole, all must answer, and enough of them must be *witnesses*: their folders
//! know the epoch first hand, although their engines lack data. A salvaged or restored folder does.
//! A **blank** one does not, since it has taken its epoch from some other node. It stops being
//! blank when it has read the votes of the committee, or has accepted an operator's recovery.

use crate::cluster::routing::Routing;
use crate::cluster::storage::SYSTEM_PREFIX;
use crate::{Effect, Now};
use quorate_api::Message;
use quorate_strategies::NodeId;

/// Between two questions to the same member.
const AGAIN_US: u64 = 50_000;

/// What this node's folder is, and which rules apply to it.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) struct Standing {
    pub is_blank: bool,
    /// The feature `disks` is active, and the engine is meant to keep its data. Otherwise, as in a
    /// new cluster, the answers of empty members are believed, and no loss is recorded.
    pub is_guarded: bool,
}

#[derive(Clone, Copy)]
pub(crate) struct Answer {
    pub is_new: bool,
    pub is_undecided: bool,
}

/// Another member of the committee.
struct Voter {
    id: NodeId,
    /// Its best answer.
    answer: Option<Answer>,
    /// It lacks data, but is not blank.
    is_witness: bool,
}

#[derive(Default)]
pub(crate) struct EpochCheck {
    /// Differs from that of earlier incarnations and epochs.
    id: u64,
    others: Vec<Voter>,
    /// So many members overlap with every majority.
    needed: usize,
    standing: Standing,
    is_voter: bool,
    again_us: u64,
}

impl EpochCheck {
    pub fn new(routing: &Routing, own: NodeId, standing: Standing, now: Now) -> Self {
        let committee = routing.owners(SYSTEM_PREFIX);
        let voter = |id: &NodeId| Voter { id: *id, answer: None, is_witness: false };
        EpochCheck {
            id: now.wall_us ^ routing.epoch() << 52,
            others: committee.iter().filter(|id| **id != own).map(voter).collect(),
            needed: committee.len().div_ceil(2),
            standing,
            is_voter: committee.contains(&own),
            again_us: 0,
        }
    }

    fn answers(&self) -> impl Iterator<Item = Answer> {
        self.others.iter().filter_map(|it| it.answer)
    }

    /// Whether these whole members and the witnesses overlap with every majority.
    pub fn has_witnesses(&self, is_whole: impl Fn(NodeId) -> bool) -> bool {
        let others = self.others.iter().filter(|it| it.is_witness || is_whole(it.id)).count();
        let own = usize::from(self.is_voter && !self.standing.is_blank);
        !self.standing.is_guarded || others + own >= self.needed
    }

    fn answer_of(&self, id: NodeId) -> Option<Answer> {
        self.others.iter().find(|it| it.id == id)?.answer
    }

    /// Whether the answers that `count` are enough.
    fn suffices(&self, counts: impl Fn(&Answer) -> bool) -> bool {
        let is_whole = |id| self.answer_of(id).is_some_and(|it| !it.is_new);
        self.answers().filter(|it| counts(it) && !it.is_new).count() >= self.needed
            || self.answers().filter(&counts).count() == self.others.len()
                && self.has_witnesses(is_whole)
    }

    /// No client can have written in a later epoch with the help of the lost disk.
    pub fn is_passed(&self) -> bool {
        self.suffices(|it| !it.is_undecided)
    }

    /// The node may read what the committee has accepted. If the next epoch is being decided, the
    /// others may need its vote for that.
    pub fn allows_reading(&self) -> bool {
        self.suffices(|_| true)
    }

    /// Whether so many have answered with a blank disk that the rest cannot admit this one.
    pub fn needs_operator(&self) -> bool {
        !self.has_witnesses(|id| self.answer_of(id).is_none_or(|it| !it.is_new))
    }

    pub fn ask(&mut self, now: Now, epoch: u64, out: &mut Vec<Effect>) {
        if self.is_passed() || now.mono_us < self.again_us {
            return;
        }
        self.again_us = now.mono_us + AGAIN_US;
        // A member that was only about to propose forgets that when it restarts.
        let may_change = |it: Answer| it.is_new || it.is_undecided;
        for voter in self.others.iter().filter(|it| it.answer.is_none_or(may_change)) {
            let message = Message::AskEpoch { id: self.id, epoch };
            out.push(Effect::Send { to: voter.id, message });
        }
    }

    fn voter(&mut self, from: NodeId, id: u64) -> Option<&mut Voter> {
        self.others.iter_mut().find(|it| it.id == from).filter(|_| id == self.id)
    }

    pub fn answered(&mut self, from: NodeId, id: u64, answer: Answer) {
        if let Some(Voter { answer: known, .. }) = self.voter(from, id)
            && (known.is_none() || !answer.is_undecided && !answer.is_new)
        {
            *known = Some(answer);
        }
    }

    pub fn witnessed(&mut self, from: NodeId, id: u64) {
        self.voter(from, id).into_iter().for_each(|it| it.is_witness = true);
    }
}
