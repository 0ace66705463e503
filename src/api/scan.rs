//! Scans: the keys of a cluster in token order, one page per request. With `partitioning: ranges`
//! that is the order of the keys.
//!
//! A page is requested with [`Operation::Scan`](crate::Operation::Scan). The reply is a
//! [`Reply::Read`] whose only value is the packed page, so scans share the
//! sessions, limits and retries of other reads.

mod gaps;
mod json;
mod packing;

pub use gaps::{Gap, GapKind};

use crate::{Failure, Reply};
use bytes::Bytes;
use quorate_strategies::conflict::{Answer, Record};

/// The largest [`Scan::limit`].
pub const LIMIT_MAX: u32 = 10_000;

/// A page ends with the entry that takes its keys and records to this size.
pub const PAGE_BYTES: usize = 1 << 20;

/// The request for one page.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scan {
    /// Only keys that begin with it are returned. The replicas also read all others, unless the
    /// partitioner keeps those keys together.
    pub prefix: Bytes,
    /// [`Page::cursor`] of the previous page. Empty for the first one.
    pub cursor: Bytes,
    /// The maximum number of entries, from 1 to [`LIMIT_MAX`].
    pub limit: u32,
    pub detail: Detail,
    /// Go on where the level cannot be met, and report that in [`Page::gaps`].
    pub partial: bool,
    /// Only keys from this one on are returned.
    pub start: Bytes,
    /// Only keys before this one are returned. Empty: there is no end.
    pub end: Bytes,
}

impl Default for Scan {
    fn default() -> Self {
        Scan::new(Bytes::new(), 100, Detail::Values)
    }
}

impl Scan {
    /// The first page of the keys with this prefix.
    pub fn new(prefix: impl Into<Bytes>, limit: u32, detail: Detail) -> Scan {
        let (cursor, start, end) = Default::default();
        Scan { prefix: prefix.into(), cursor, limit, detail, partial: false, start, end }
    }

    /// The same scan, of the keys from `start` up to before `end`. Either may be empty.
    #[must_use]
    pub fn between(self, start: impl Into<Bytes>, end: impl Into<Bytes>) -> Scan {
        Scan { start: start.into(), end: end.into(), ..self }
    }

    /// Whether it has a start or an end.
    pub fn is_bounded(&self) -> bool {
        !self.start.is_empty() || !self.end.is_empty()
    }

    /// Whether a key has the prefix, and lies between the start and the end.
    pub fn covers(&self, key: &[u8]) -> bool {
        key.starts_with(&self.prefix)
            && *self.start <= *key
            && (self.end.is_empty() || *key < *self.end)
    }

    /// The same scan, continued at a cursor.
    pub fn at(&self, cursor: Bytes) -> Scan {
        Scan { cursor, ..self.clone() }
    }
}

/// What a page contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Detail {
    /// The keys that have a value.
    Keys = 1,
    /// Those keys, each with what a get would return.
    Values = 0,
    /// All records, including tombstones and expired values, for a backup.
    Records = 2,
}

impl Detail {
    const ALL: [Detail; 3] = [Detail::Values, Detail::Keys, Detail::Records];

    pub fn name(self) -> &'static str {
        ["values", "keys", "records"][self as usize]
    }

    pub fn named(name: &str) -> Option<Detail> {
        Detail::ALL.into_iter().find(|it| it.name() == name)
    }

    /// The inverse of `as u8`, which is the number in frames and in protobuf.
    pub fn from_number(number: u8) -> Option<Detail> {
        Detail::ALL.into_iter().find(|it| *it as u8 == number)
    }
}

/// One key of a page.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Entry {
    pub key: Bytes,
    /// Empty except with [`Detail::Values`].
    pub answer: Answer,
    /// Set with [`Detail::Records`].
    pub record: Option<Record>,
}

impl Entry {
    pub fn new(key: Bytes, answer: Answer) -> Entry {
        Entry { key, answer, record: None }
    }

    pub fn of_record(key: Bytes, record: Record) -> Entry {
        Entry { key, answer: Answer::default(), record: Some(record) }
    }
}

/// The result of a [`Scan`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Page {
    /// Ordered by token, then by key. A page may be short or empty before the scan has ended.
    pub entries: Vec<Entry>,
    /// Where to continue, at any node and at any later time. None: the scan has ended.
    pub cursor: Option<Bytes>,
    /// Where a [partial](Scan::partial) scan has fallen short of its level.
    pub gaps: Vec<Gap>,
    /// How many of the entries were read from too few replicas.
    pub unconfirmed: u32,
}

impl Page {
    pub fn new(entries: Vec<Entry>, cursor: Option<Bytes>) -> Page {
        Page { entries, cursor, ..Page::default() }
    }

    /// The page in the reply to a scan.
    ///
    /// # Errors
    /// If the reply is a failure, or not that of a scan.
    pub fn of_reply(reply: Reply) -> Result<Page, Failure> {
        let page = match reply {
            Reply::Read(answer) => Page::unpack(&answer),
            Reply::Written { .. } | Reply::Sum(_) => None,
            Reply::Failed(failure) => return Err(failure),
        };
        page.ok_or_else(|| {
            let reason = "the reply to a scan is not a page".to_string();
            Failure::Refused { acks: 0, needed: 0, reason, maybe_done: false }
        })
    }
}

/// Asks a replica for its records between two storage keys, both excluded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListRequest {
    pub id: crate::RequestId,
    pub epoch: u64,
    pub after: Bytes,
    pub until: Bytes,
    pub prefix: Bytes,
    /// How many records and bytes the replica reads, whether or not they match the prefix.
    pub limit: u32,
    pub bytes: u32,
}
