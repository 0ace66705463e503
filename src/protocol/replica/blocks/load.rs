//! Stores the records of some blocks whose keys this node lacks, with all that a merge into nothing
//! would derive from them. It returns the others.
//!
//! # Invariants
//!
//! * Nobody else writes a key of the span meanwhile, unless it is among the `busy` ones.
//! * The notes of a record are durable before it is.

use super::format::{Item, Packed};
use super::stored::Stored;
use crate::cluster::storage::{self, SYSTEM_PREFIX};
use crate::records::key_protocol::KeyProtocol;
use crate::records::keyspaces::Keyspaces;
use crate::removal::expiry_index;
use crate::removal::notes::{self, Note, Times, Update};
use crate::storage::Span;
use bytes::Bytes;
use quorate_api::RequestId;
use quorate_storage::{Engine, EngineError, Write};
use quorate_storage::{Entry, commit_in_parts};
use quorate_strategies::conflict::Record;
use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Included};
use std::ops::ControlFlow;
use std::sync::Arc;

/// What the node's state says about any record.
pub(crate) struct Rules {
    pub keyspaces: Keyspaces,
    pub record_bytes: usize,
    /// Whether expiring values have an index.
    pub strips: bool,
}

pub(crate) struct Load {
    pub span: Span,
    /// Ascending. Each has the id under which the receiver waits for it.
    pub blocks: Vec<(RequestId, Packed)>,
    /// The keys that were being changed when the span was held.
    pub busy: BTreeSet<Bytes>,
    pub rules: Arc<Rules>,
    pub times: Times,
}

/// The records of a block that are left to merge, with their clients' keys. None: it is damaged.
pub(crate) type Unmerged = Option<Vec<(Bytes, Record)>>;

pub(crate) struct Loaded {
    pub left: Vec<(RequestId, Unmerged)>,
    pub stored: Stored,
    /// The disk has little else in the span.
    pub is_nearly_all: bool,
    pub bytes: usize,
    pub notes: Vec<Note>,
    /// The earliest of the new entries among the expiring values.
    pub expiry_s: Option<u64>,
    /// Then any of the records may be stored.
    pub has_failed: bool,
}

/// A load is nearly all of its span if it is so many times as large as the rest.
const NEARLY_ALL: usize = 64;

/// A record to store.
struct New<'a> {
    place: &'a [u8],
    record: Record,
    expires_s: u64,
}

impl Load {
    pub fn run(self, engine: &dyn Engine, report: &dyn Fn(EngineError)) -> Loaded {
        let (left, is_nearly_all, bytes, notes, expiry_s, has_failed) = Default::default();
        let stored = Stored::new(self.span.clone());
        let mut loaded = Loaded { left, stored, is_nearly_all, bytes, notes, expiry_s, has_failed };
        let (mut new, mut derived, mut last) = (Vec::new(), Vec::new(), &self.span.0[..]);
        for (id, block) in &self.blocks {
            let items = block.items().filter(|items| {
                items.iter().map(|it| it.place).is_sorted_by(|a, b| a < b)
                    && items.first().is_none_or(|it| last < it.place)
                    && items.last().is_none_or(|it| self.span.contains(it.place))
            });
            let Some(items) = items else {
                loaded.left.push((*id, None));
                continue;
            };
            last = items.last().map_or(last, |it| it.place);
            // A merge knows what to do about damage.
            let lacks = lacking(engine, &items).map_err(report).unwrap_or_default();
            let mut left = Vec::new();
            for (at, item) in items.into_iter().enumerate() {
                // A damaged record is skipped. The next client read will rebuild it.
                let Ok(record) = Record::decode(block.0.slice_ref(item.record)) else { continue };
                if lacks.get(at) == Some(&true) && self.may_store(item) {
                    new.push(self.derive(item, record, &mut loaded, &mut derived));
                } else {
                    left.push((storage::client_key(&block.0.slice_ref(item.place)), record));
                }
            }
            loaded.left.push((*id, Some(left)));
        }
        let entry = |it| {
            let New { place, record, expires_s }: &New = it;
            Entry { key: place, value: record.bytes(), expires_s: *expires_s }
        };
        let entries = Vec::from_iter(new.iter().map(entry));
        let is_nearly_all = self.has_less(engine, loaded.bytes / NEARLY_ALL);
        let stored = commit_in_parts(engine, derived).and_then(|()| engine.ingest(&entries));
        Loaded { has_failed: stored.is_err(), is_nearly_all, ..loaded }
    }

    /// Whether the engine is known to have fewer bytes than these in the span.
    fn has_less(&self, engine: &dyn Engine, most_bytes: usize) -> bool {
        let (Span(after, last), mut bytes) = (&self.span, 0);
        let read = engine.scan_with(Excluded(after), Included(last), usize::MAX, &mut |key, it| {
            bytes += key.len() + it.len();
            if bytes < most_bytes { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
        read.is_ok() && bytes < most_bytes
    }

    /// The replica refuses a record that is too large, and synchronises a system key.
    fn may_store(&self, item: Item) -> bool {
        item.record.len() <= self.rules.record_bytes
            && !item.place[storage::prefix_bytes(item.place)..].starts_with(SYSTEM_PREFIX)
            && !self.busy.contains(item.place)
    }

    fn derive<'a>(
        &self,
        item @ Item { place, hash, .. }: Item<'a>,
        record: Record,
        loaded: &mut Loaded,
        derived: &mut Vec<Write>,
    ) -> New<'a> {
        let protocol = self.rules.keyspaces.protocol_at(place);
        let record = protocol.merge(None, record);
        let digest = match protocol {
            KeyProtocol::Quorum(_) => hash,
            KeyProtocol::Paxos { .. } => protocol.digest(place, record.bytes()),
        };
        loaded.stored.add(item, digest);
        loaded.bytes += place.len() + record.bytes().len();
        let mut put = |key: &[u8], value: &[u8], expires_s| {
            derived.push(Entry { key, value, expires_s }.into());
        };
        let mut expires_s = 0;
        if let Update::Begin { note, record_expires_s } =
            notes::update(self.times, protocol, None, &record)
        {
            put(&storage::tombstone_key(place), &note.encode([0; 2]), note.expires_s);
            loaded.notes.push(note);
            expires_s = record_expires_s;
        }
        if let Some(at_s) = expiry_index::due_s(&record).filter(|_| self.rules.strips) {
            put(&storage::expiry_key(at_s, place), &expiry_index::entry(&record), expires_s);
            loaded.expiry_s = Some(loaded.expiry_s.map_or(at_s, |it| it.min(at_s)));
        }
        New { place, record, expires_s }
    }
}

/// For each item, whether the engine has no record of its key.
fn lacking(engine: &dyn Engine, items: &[Item]) -> Result<Vec<bool>, EngineError> {
    let (mut lacks, mut at) = (vec![true; items.len()], 0);
    let Some((first, last)) = items.first().zip(items.last()) else { return Ok(lacks) };
    // Between two gained ranges there may be much that this node has. So a scan that meets nothing
    // wanted for long begins again at the next item.
    let mut from = first.place;
    loop {
        let mut misses = 0;
        engine.scan_with(Included(from), Included(last.place), usize::MAX, &mut |place, _| {
            let passed = items[at..].iter().take_while(|it| it.place < place).count();
            at += passed;
            lacks[at] &= items[at].place != place;
            misses = if passed > 0 || !lacks[at] { 0 } else { misses + 1 };
            if misses < MISSES { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        if misses < MISSES {
            return Ok(lacks);
        }
        from = items[at].place;
    }
}

/// To step over so many records costs about as much as to begin a scan.
const MISSES: usize = 32;
