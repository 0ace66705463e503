//! The phases of a proposal, each with the state that only it has.

use crate::cluster::routing::Set;
use crate::coordinator::gather::Completion;
use crate::records::acceptor::{self, ballots};
use bytes::Bytes;
use quorate_api::{Ballot, Reply, RequestId};
use quorate_strategies::conflict::Record;

#[derive(Default)]
pub(super) enum Phase {
    /// The operation has not begun, or not begun again: another one has the turn.
    #[default]
    Queued,
    /// Asks for the owners' values, without a ballot.
    Reading(Latest),
    /// A majority holds the value. Owners that are behind get its Accept once more.
    Repairing {
        reply: Reply,
    },
    /// Asks this node's replica for the value that was chosen with this ballot.
    Recalling {
        won: Ballot,
    },
    Preparing {
        round: Round,
        latest: Latest,
    },
    Accepting {
        round: Round,
        /// Names the round in the record's list of versions.
        version: Bytes,
        record: Record,
        /// From when on the record may be sent again.
        resend_us: u64,
        /// The replies, once a quorum has accepted it.
        reply: Reply,
        riders: Vec<(RequestId, Reply)>,
    },
    Ended(Ending),
}

#[derive(Clone, Copy)]
pub(super) struct Round {
    pub ballot: Ballot,
    /// Whether the ballot gives way to rivals: see `turns.rs`.
    pub yields: bool,
    /// False if it continues a streak.
    pub is_prepared: bool,
}

/// Of all values in the answers, the one that was accepted with the highest ballot.
#[derive(Default)]
pub(super) struct Latest {
    pub record: Option<Record>,
    /// The owners that have accepted it. A copy does not count.
    pub holders: Set,
    /// All answers are the same stripped record.
    pub is_stripped_on_all: bool,
    has_answer: bool,
}

impl Latest {
    /// It has no holders, so no reply rests on it before an Accept.
    pub fn unconfirmed(record: Option<Record>) -> Latest {
        Latest { record, holders: Set::default(), is_stripped_on_all: false, has_answer: true }
    }

    /// Adds the record of one owner. Returns whether that is a mere copy of the latest value.
    pub fn add(&mut self, position: usize, record: Option<Record>) -> bool {
        let accepted = |record: &Option<Record>| record.as_ref().map(ballots).unwrap_or_default().1;
        let (new, held) = (accepted(&record), accepted(&self.record));
        let is_copy = record.as_ref().is_some_and(acceptor::is_copy);
        let is_stripped_on_all = match self.has_answer {
            true => self.is_stripped_on_all && record == self.record,
            false => record.as_ref().is_some_and(acceptor::is_stripped),
        };
        if !self.has_answer || new > held {
            *self = Latest::unconfirmed(record);
        }
        self.is_stripped_on_all = is_stripped_on_all;
        if new >= held && !is_copy {
            self.holders.insert(position);
        }
        new >= held && is_copy
    }
}

/// What the coordinator collects from a proposal that has ended.
pub(in crate::coordinator) struct Ending {
    /// Whether the owners have decided the operation.
    pub is_decided: bool,
    pub chosen: Option<Box<Chosen>>,
    /// For the job that began it.
    pub completion: Option<Box<Completion>>,
}

/// A round whose value a majority has accepted.
pub(in crate::coordinator) struct Chosen {
    pub epoch: u64,
    pub ballot: Ballot,
    pub took_us: u64,
    pub record: Record,
    pub riders: Vec<(RequestId, Reply)>,
}
