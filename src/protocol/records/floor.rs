//! The ballot floor: a promise that this node has made for all linearizable keys at once.
//!
//! The record of a register holds its promises. Before one is removed, the floor is raised to them.
//! Otherwise two owners could forget a tombstone's ballot, and accept a write with a lower one from
//! a slow clock. If the third owner still had that tombstone, it would then erase the write.
//!
//! The floor is also raised to the timestamp of every other tombstone that is removed. So it tells
//! up to when this node has forgotten deletes, which a disk that has gone back needs to know.
//!
//! # Invariants
//!
//! * No vote is given before the floor is loaded, nor any for a ballot below it.
//! * It is saved before the removal, so no crash keeps the removal and loses the floor.
//! * Each streamed page carries the floor of its source, as it was after the page had been read. So
//!   a new owner gets either a register or a floor that covers it.
//!
//! System keys are never removed, so the floor does not apply to them.

use super::acceptor::{self, ballots};
use crate::Effect;
use crate::cluster::storage;
use crate::io::tickets::FLOOR;
use bytes::Bytes;
use quorate_api::{Ballot, Refused};
use quorate_strategies::conflict::Record;

/// In a streamed page, the floor is the promise of a register with this key.
const KEY: Bytes = Bytes::from_static(b"\0quorate/floor");

#[derive(Default)]
pub(crate) struct Floor {
    ballot: Ballot,
    is_loading: bool,
    is_loaded: bool,
}

impl Floor {
    pub fn is_loaded(&self) -> bool {
        self.is_loaded
    }

    /// Asks the disk, unless it has answered or is about to.
    pub fn load(&mut self, out: &mut Vec<Effect>) {
        if !self.is_loaded && !std::mem::replace(&mut self.is_loading, true) {
            out.push(Effect::Load { ticket: FLOOR, key: storage::FLOOR, expires_us: u64::MAX });
        }
    }

    pub fn loaded(&mut self, result: Result<Option<Bytes>, String>) {
        let decode = |saved: Bytes| match saved.as_chunks::<8>() {
            ([number, actor], []) => Some([*number, *actor].map(u64::from_be_bytes)),
            _ => None,
        };
        let saved = result.ok().and_then(|it| it.map_or(Some([0; 2]), decode));
        (self.is_loading, self.is_loaded) = (false, saved.is_some());
        self.ballot = saved.map(|[number, actor]| Ballot { number, actor }).unwrap_or_default();
    }

    pub fn ballot(&self) -> Ballot {
        self.ballot
    }

    /// Refuses a ballot that is not above it.
    pub fn admit(&self, ballot: Ballot) -> Result<(), Refused> {
        if ballot > self.ballot {
            Ok(())
        } else {
            Err(Refused::OtherBallot { promised: self.ballot })
        }
    }

    /// It must be loaded.
    pub fn raise(&mut self, ballot: Ballot, out: &mut Vec<Effect>) {
        debug_assert!(self.is_loaded, "a higher floor may be on the disk");
        if ballot > self.ballot {
            self.ballot = ballot;
            let saved = [ballot.number, ballot.actor].map(u64::to_be_bytes).concat();
            out.push(Effect::note(storage::FLOOR, saved.into()));
        }
    }

    /// Adds it to a page. There is none until all members know what this record means.
    pub fn attach(&self, page: &mut Vec<(Bytes, Record)>) {
        page.extend(acceptor::prepare(None, self.ballot).ok().map(|it| (KEY, it)));
    }

    /// Takes that of a source out of its page.
    pub fn detach(page: &mut Vec<(Bytes, Record)>) -> Ballot {
        page.pop_if(|it| it.0 == KEY).map_or_else(Ballot::default, |it| ballots(&it.1).0)
    }
}
