//! The reads that wait for the disk. A flood of them must neither block later ones, nor fill the
//! memory.

use bytes::Bytes;
use quorate_engine::{Engine, EngineError};
use quorate_protocol::Ticket;
use std::collections::{HashSet, VecDeque};
use std::ops::{Bound, ControlFlow};

/// If more reads wait, every second turn is that of the newest one.
const BACKLOG: usize = 64;

/// The readers pause while large records of so many bytes wait for the driver.
pub const UNTAKEN_BYTES: usize = 32 << 20;
const LARGE_BYTES: usize = 16 << 10;
/// So many keys of large records are remembered.
const LARGE_KEYS: usize = 1 << 14;

/// What a reader looks up.
pub enum Read {
    Record { key: Bytes, expires_us: u64 },
    Range(Range),
}

/// The first entries between two keys, both excluded: at most so many, and no more once they have
/// so many bytes.
pub struct Range {
    pub after: Bytes,
    pub until: Bytes,
    pub limit: usize,
    pub bytes: usize,
}

impl Range {
    pub fn read(&self, engine: &dyn Engine) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        let (from, to) = (Bound::Excluded(&self.after[..]), Bound::Excluded(&self.until[..]));
        let (mut found, mut bytes) = (Vec::new(), 0);
        engine.scan_with(from, to, self.limit, &mut |key, value| {
            bytes += key.len() + value.len();
            found.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
            if bytes < self.bytes { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        Ok(found)
    }
}

#[derive(Default)]
pub struct Loads {
    pub waiting: Backlog,
    /// Reads of keys that have proved large. They get every second turn.
    large: Backlog,
    large_keys: HashSet<Bytes>,
    is_turn_of_large: bool,
    /// Of large records that were read, and that the driver has not taken yet.
    pub untaken_bytes: usize,
    /// In place of [`UNTAKEN_BYTES`].
    pub most_untaken_bytes: Option<usize>,
}

#[derive(Default)]
pub struct Backlog {
    pub reads: VecDeque<(Ticket, Read)>,
    is_turn_of_newest: bool,
}

impl Backlog {
    fn next(&mut self) -> Option<(Ticket, Read)> {
        self.is_turn_of_newest = !self.is_turn_of_newest && self.reads.len() > BACKLOG;
        if self.is_turn_of_newest { self.reads.pop_back() } else { self.reads.pop_front() }
    }
}

impl Loads {
    pub fn is_paused(&self) -> bool {
        self.untaken_bytes > self.most_untaken_bytes.unwrap_or(UNTAKEN_BYTES)
    }

    pub fn next(&mut self) -> Option<(Ticket, Read)> {
        if self.is_paused() {
            return None;
        }
        self.is_turn_of_large = !self.is_turn_of_large && !self.large.reads.is_empty();
        while !self.is_turn_of_large
            && let Some(next) = self.waiting.next()
        {
            if !matches!(&next.1, Read::Record { key, .. } if self.large_keys.contains(key)) {
                return Some(next);
            }
            self.large.reads.push_back(next);
        }
        self.large.next()
    }

    /// A large record was read.
    pub fn found_large(&mut self, key: Bytes, bytes: usize) {
        if self.large_keys.len() == LARGE_KEYS {
            self.large_keys.clear();
        }
        self.large_keys.insert(key);
        self.untaken_bytes += bytes;
    }

    pub fn clear(&mut self) {
        (self.waiting, self.large) = Default::default();
    }
}

/// The bytes of a large record. Small ones are not worth a lock.
pub fn large_bytes(loaded: &Result<Option<Bytes>, String>) -> Option<usize> {
    loaded.as_ref().ok()?.as_ref().map(Bytes::len).filter(|bytes| *bytes > LARGE_BYTES)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_read_is_not_buried_among_large_ones() {
        let key = |ticket| Bytes::from(if ticket == 500 { "small" } else { "large" });
        let read = |ticket| (ticket, Read::Record { key: key(ticket), expires_us: 0 });
        let mut loads = Loads::default();
        loads.found_large(key(0), 1 << 20);
        loads.waiting.reads.extend((0..1_000).map(read));
        let taken: Vec<Ticket> = std::iter::from_fn(|| Some(loads.next()?.0)).collect();
        assert_eq!((taken[0], taken.len()), (500, 1_000));
    }

    #[test]
    fn a_new_read_passes_a_backlog_which_goes_on_too() {
        let read = |ticket| (ticket, Read::Record { key: Bytes::new(), expires_us: 0 });
        let mut loads = Loads::default();
        loads.waiting.reads.extend((0..1_000).map(read));
        let taken: Vec<Ticket> = (0..4).filter_map(|_| Some(loads.next()?.0)).collect();
        assert_eq!(taken, [999, 0, 998, 1]);
        loads.untaken_bytes = UNTAKEN_BYTES + 1;
        assert!(loads.next().is_none());
    }
}
