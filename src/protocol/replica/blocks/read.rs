//! The two reads for a block: the receiver's of what it has, and the source's of the rest.

use super::format::Writer;
use super::{Recent, Rules};
use crate::cluster::routing::Routing;
use crate::cluster::storage::{self, SYSTEM_PREFIX};
use crate::cluster::tokens::Tokens;
use crate::jobs::walk::Walk;
use crate::records;
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use crate::replica::pages::Page;
use bytes::Bytes;
use quorate_storage::{Engine, EngineError};
use quorate_strategies::conflict::Record;
use quorate_strategies::{KeyHash, NodeId};
use std::collections::HashSet;
use std::sync::Arc;

/// A source reads at most so many times the size of a block to fill it. A receiver reads half as
/// much, so that the source usually gets as far.
const READ_BLOCKS: usize = 4;

/// Computes the hashes of the receiver's records.
pub(crate) struct Survey {
    pub page: Page,
    pub epoch: u64,
    pub walk: Walk,
    pub rules: Arc<Rules>,
    pub recent: Recent,
}

/// Packs those of the source's records that the receiver owns and lacks.
pub(crate) struct Pack {
    pub page: Page,
    pub walk: Walk,
    pub known: Bytes,
    pub own: NodeId,
    pub routing: Arc<Routing>,
    /// The walk also visits the tokens of some system keys.
    pub ranges: Arc<Tokens>,
}

pub(crate) struct Read {
    /// It ends where the read did.
    pub page: Page,
    pub epoch: u64,
    /// The hashes, or the block. None: the disk could not be read.
    pub found: Option<Bytes>,
    pub records: usize,
    pub bytes: usize,
}

impl Read {
    /// Shows the records of a page to `each`, until it has enough or so many bytes were read.
    fn of(
        (page, epoch, mut walk): (Page, u64, Walk),
        (engine, report): (&dyn Engine, &dyn Fn(EngineError)),
        most_bytes: usize,
        mut each: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Read {
        let (mut records, mut bytes) = (0, 0);
        let read = walk.read(engine, |place, record| {
            (records, bytes) = (records + 1, bytes + place.len() + record.len());
            each(place, record) && bytes < most_bytes
        });
        let found = read.map_err(report).ok().map(|()| Bytes::new());
        let reached = walk.position().filter(|_| found.is_some()).cloned();
        Read {
            page: Page { through: reached.or(page.through), ..page },
            epoch,
            found,
            records,
            bytes,
        }
    }
}

impl Survey {
    pub fn run(self, engine: &dyn Engine, report: &dyn Fn(EngineError)) -> Read {
        let most_bytes = self.page.block_bytes.unwrap_or(0) * READ_BLOCKS / 2;
        let remembered = self.remember(most_bytes);
        let (Survey { page, epoch, walk, rules, .. }, mut known) = (self, Vec::new());
        if let Some((known, through)) = remembered {
            let (page, found) = (Page { through, ..page }, Some(known.into()));
            return Read { page, epoch, found, records: 0, bytes: 0 };
        }
        let read = Read::of((page, epoch, walk), (engine, report), most_bytes, |place, stored| {
            known.extend(known_hash(rules.keyspaces.protocol_at(place), place, stored));
            true
        });
        Read { found: read.found.and(Some(known.into())), ..read }
    }

    /// The hashes and the end of the page, if the last loads cover it.
    fn remember(&self, most_bytes: usize) -> Option<(Vec<u8>, Option<Bytes>)> {
        let last = self.page.through.clone().unwrap_or(storage::all_records().1);
        let (mut after, mut known, mut bytes) = (&self.page.after, Vec::new(), 0);
        while *after < last {
            let stored = self.recent.after(after)?;
            let rows = stored.after(after).take_while(|it| *it.0 <= *last);
            for (place, hash, size) in rows.filter(|it| self.walk.wants(it.0)) {
                known.extend(hash.to_le_bytes());
                bytes += size;
                if bytes >= most_bytes {
                    return Some((known, Some(Bytes::copy_from_slice(place))));
                }
            }
            after = &stored.span.1;
        }
        Some((known, self.page.through.clone()))
    }
}

/// The hash by which a receiver says that it needs no such record.
pub(crate) fn known_hash(protocol: KeyProtocol, place: &[u8], stored: &[u8]) -> [u8; 8] {
    // The source has the vote of which this node has a copy.
    let is_register = matches!(protocol, KeyProtocol::Paxos { .. });
    let register = is_register.then(|| Record::decode(Bytes::copy_from_slice(stored)).ok());
    let vote = register.flatten().map(acceptor::as_vote);
    records::hash(place, vote.as_ref().map_or(stored, |it| it.bytes())).to_le_bytes()
}

/// The hashes of a receiver. They are in the order of its keys, so while both sides have the same
/// records, each is the next one.
struct Known<'a> {
    rest: &'a [[u8; 8]],
    /// Of the rest, from the first difference on.
    set: Option<HashSet<u64, KeyHash>>,
    seed: u64,
}

impl Known<'_> {
    fn has(&mut self, hash: u64) -> bool {
        if let [next, rest @ ..] = self.rest
            && *next == hash.to_le_bytes()
        {
            self.rest = rest;
            return true;
        }
        let index = || {
            let mut set =
                HashSet::with_capacity_and_hasher(self.rest.len(), KeyHash::seeded(self.seed));
            set.extend(self.rest.iter().map(|it| u64::from_le_bytes(*it)));
            set
        };
        self.set.get_or_insert_with(index).contains(&hash)
    }
}

impl Pack {
    pub fn run(self, engine: &dyn Engine, report: &dyn Fn(EngineError)) -> Read {
        let Pack { page, walk, known: hashes, own, routing, ranges } = self;
        let (peer, only_gained, most) =
            (page.peer, page.only_gained, page.block_bytes.unwrap_or(0));
        let mut known = Known { rest: hashes.as_chunks().0, set: None, seed: page.id };
        let mut block = Writer::with_capacity(if hashes.is_empty() { most + most / 8 } else { 0 });
        let reading = (page, routing.epoch(), walk);
        let read = Read::of(reading, (engine, report), most * READ_BLOCKS, |place, record| {
            let key = &place[storage::prefix_bytes(place)..];
            let is_shared = match key.starts_with(SYSTEM_PREFIX) {
                true => routing.streams_key(own, peer, only_gained, key),
                false => ranges.contains(storage::token(place)),
            };
            match is_shared.then(|| records::hash(place, record)) {
                Some(hash) if known.has(hash) => block.skipped += 1,
                Some(hash) => block.add(place, record, hash),
                None => {}
            }
            block.bytes() < most
        });
        Read { found: read.found.and(Some(block.finish().0)), ..read }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_hashes_are_found_after_either_side_has_had_another_record() {
        let hashes = [1_u64, 2, 3, 4, 5].map(u64::to_le_bytes);
        let mut known = Known { rest: &hashes, set: None, seed: 0 };
        assert!(known.has(1) && known.set.is_none());
        assert_eq!([9, 2, 4, 8, 5].map(|it| known.has(it)), [false, true, true, false, true]);
    }
}
