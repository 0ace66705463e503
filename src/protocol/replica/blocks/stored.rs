//! What a load has stored. The next source is asked about the same keys right afterwards, and with
//! this list the receiver need not read them again.
//!
//! A record that the list lacks is sent once more. So it may be incomplete, but it must name no
//! record that the disk has lost.

use super::format::Item;
use crate::storage::Span;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;

/// So many lists are kept: the next source is about one load behind each loader.
const KEPT: usize = 3;

pub(crate) struct Stored {
    pub span: Span,
    /// The storage keys, ascending, one after the other.
    places: Vec<u8>,
    rows: Vec<Row>,
}

struct Row {
    place: Range<u32>,
    bytes: usize,
    /// Of the record as the source has it.
    hash: u64,
    digest: u64,
}

impl Stored {
    pub(super) fn new(span: Span) -> Stored {
        Stored { span, places: Vec::new(), rows: Vec::new() }
    }

    pub(super) fn add(&mut self, Item { place, record, hash }: Item, digest: u64) {
        let (start, bytes) = (self.places.len() as u32, place.len() + record.len());
        self.places.extend_from_slice(place);
        self.rows.push(Row { place: start..self.places.len() as u32, bytes, hash, digest });
    }

    fn place(&self, row: &Row) -> &[u8] {
        &self.places[row.place.start as usize..row.place.end as usize]
    }

    /// The storage keys, with the digests of their records.
    pub fn digests(&self) -> impl Iterator<Item = (&[u8], u64)> {
        self.rows.iter().map(|it| (self.place(it), it.digest))
    }

    /// The storage keys above this one, with the hashes and the sizes of their records.
    pub(super) fn after(&self, after: &[u8]) -> impl Iterator<Item = (&[u8], u64, usize)> {
        let first = self.rows.partition_point(|it| self.place(it) <= after);
        self.rows[first..].iter().map(|it| (self.place(it), it.hash, it.bytes))
    }
}

/// The lists of the last loads, in whose spans the disk has little else. They do not overlap.
#[derive(Clone, Default)]
pub(crate) struct Recent(VecDeque<Arc<Stored>>);

impl Recent {
    /// Notes a load. Its list is kept if it `is_nearly_all` that the disk has in its span.
    pub fn note(&mut self, stored: Stored, is_nearly_all: bool) {
        self.0.retain(|it| !it.span.overlaps(&stored.span));
        if is_nearly_all {
            self.0.push_front(stored.into());
            self.0.truncate(KEPT);
        }
    }

    /// The list that goes on behind a storage key.
    pub(super) fn after(&self, after: &[u8]) -> Option<&Stored> {
        self.0.iter().map(|it| &**it).find(|it| *it.span.0 <= *after && *after < *it.span.1)
    }
}
