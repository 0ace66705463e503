//! Finds the SSTables that mostly hold data that was deleted, has expired or has shrunk.
//!
//! Metadata cannot tell: a tombstone of 20 bytes may hide a value of a megabyte, and a replicated
//! delete first reaches the engine as a short value. So a sample of blocks is compared with the
//! newest entries of their keys. Overwrites of equal size do not count. How many of those to keep
//! is the trade-off that the compaction strategy makes.
//!
//! A search reads a few blocks of the whole store. Where one is garbage, it samples that SSTable,
//! and then its neighbours in both directions. So one hit finds a deleted range of any length.

use super::blob::Pointer;
use super::compaction::{Span, Wanted};
use super::shared::SharedState;
use super::version::{Run, stored_bytes};
use super::version_set::SuperVersion;
use crate::entry::{Cursor, Found, Item, Kind};
use crate::table::{BlockCache, Table, TableCursor};
use quorate_storage::EngineError;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

/// Blocks of the store that are read, at equal distances.
const STORE_SAMPLES: u64 = 64;
/// The same for one SSTable. The standard error is at most 9 % of it.
const TABLE_SAMPLES: u32 = 32;
/// A span starts at an SSTable with this share of garbage. That writes less than it frees.
const FIRST_SHARE: f64 = 0.5;
/// It goes on while they have this share, so that the error of a sample rarely ends it.
const FURTHER_SHARE: f64 = 1.0 / 3.0;
/// Less expired data than this share of the store is left to the strategy. A steady stream of
/// values with a TTL would otherwise be rewritten shortly before its SSTables expire as a whole.
const LEAST_EXPIRED_SHARE: f64 = 1.0 / 8.0;
/// A search ends once it has found one part in so many of the store. The strategy replaces SSTables
/// all the time, so what it finds does not stay true for long.
const ENOUGH_PART: u64 = 4;

/// Spans, and the estimated garbage in them.
#[derive(Default)]
pub struct Garbage {
    pub spans: Vec<Span>,
    pub bytes: u64,
    /// The SSTables that were sampled.
    examined: BTreeSet<u64>,
    /// Those of them that are in a span.
    taken: BTreeSet<u64>,
}

/// The SSTable number `at` of a run, and a fraction of its file.
struct Position<'a> {
    level: u32,
    run: &'a Run,
    at: usize,
    fraction: f64,
}

pub struct Search<'a> {
    shared: &'a SharedState,
    current: Arc<SuperVersion>,
    /// Whether entries of the memtables count as the newest. Only a flush lets a job see them.
    pub with_memtables: bool,
    /// Values count as garbage if they expire up to this time.
    pub expired_s: u64,
    /// Where the first sample lies, as a fraction of the distance between two.
    offset: f64,
    cache: Arc<BlockCache>,
}

impl<'a> Search<'a> {
    /// Searches with different numbers read different blocks, and so find small ranges in time.
    pub fn new(shared: &'a SharedState, number: u64) -> Self {
        Search {
            shared,
            current: shared.versions.current_owned(),
            with_memtables: true,
            expired_s: shared.options.expired_s.load(Relaxed),
            // Multiples of the golden ratio fill an interval evenly.
            offset: (0.5 + number as f64 * 0.618_033_988_749_895).fract(),
            // A cache of its own leaves the clients' blocks and hit rate alone.
            cache: Arc::new(BlockCache::new(1 << 20, 4_096)),
        }
    }

    /// The size of all SSTables with their large values.
    fn stored_bytes(&self) -> u64 {
        self.current.version.table_bytes() + self.current.version.live_blob_bytes()
    }

    /// Stops counting expired values if there are few.
    pub(crate) fn weigh_expiry(&mut self) -> Result<(), EngineError> {
        let expired_s = std::mem::take(&mut self.expired_s);
        if self.current.version.tables().any(|it| it.meta().expired_entries(expired_s) > 0) {
            let without = self.store_share()?;
            self.expired_s = expired_s;
            if self.store_share()? - without < LEAST_EXPIRED_SHARE {
                self.expired_s = 0;
            }
        }
        Ok(())
    }

    /// Finds spans, those of the newest runs first.
    pub fn find(&self) -> Result<Garbage, EngineError> {
        let least_bytes = self.shared.options.least_garbage_bytes();
        let enough_bytes = (self.stored_bytes() / ENOUGH_PART).max(least_bytes);
        let mut found = Garbage::default();
        for Position { level, run, at, fraction } in self.positions() {
            let table = &run.tables[at];
            if found.bytes >= enough_bytes
                || found.examined.contains(&table.id())
                || self.block_share(table, fraction)? < FIRST_SHARE
                || !self.takes(table, FIRST_SHARE, &mut found)?
            {
                continue;
            }
            let (mut start, mut end) = (at, at + 1);
            while start > 0 && self.takes(&run.tables[start - 1], FURTHER_SHARE, &mut found)? {
                start -= 1;
            }
            while let Some(next) = run.tables.get(end).filter(|_| found.bytes < enough_bytes)
                && self.takes(next, FURTHER_SHARE, &mut found)?
            {
                end += 1;
            }
            let tables = &run.tables[start..end];
            let wanted = Wanted::Listed(tables.iter().map(|table| table.id()).collect());
            found.spans.push(Span::of(level, run, tables, wanted));
        }
        Ok(found)
    }

    fn positions(&self) -> Vec<Position<'_>> {
        let step = (self.stored_bytes() / STORE_SAMPLES).max(1);
        let (mut positions, mut next) = (Vec::new(), (step as f64 * self.offset) as u64);
        for (level, run) in self.current.version.runs() {
            for (at, table) in run.tables.iter().enumerate() {
                let size = stored_bytes(table);
                while next < size {
                    positions.push(Position {
                        level,
                        run,
                        at,
                        fraction: next as f64 / size as f64,
                    });
                    next += step;
                }
                next -= size;
            }
        }
        positions
    }

    /// Counts an SSTable that is in no span yet, if at least `least_share` of it is garbage.
    fn takes(
        &self,
        table: &Arc<Table>,
        least_share: f64,
        found: &mut Garbage,
    ) -> Result<bool, EngineError> {
        if found.taken.contains(&table.id()) || self.shared.signals.is_closing() {
            return Ok(false);
        }
        found.examined.insert(table.id());
        let fraction = |at: u32| (f64::from(at) + self.offset) / f64::from(TABLE_SAMPLES);
        let shares = (0..TABLE_SAMPLES).map(|at| self.block_share(table, fraction(at)));
        let share = shares.sum::<Result<f64, _>>()? / f64::from(TABLE_SAMPLES);
        if share >= least_share {
            found.taken.insert(table.id());
            found.bytes += (stored_bytes(table) as f64 * share) as u64;
        }
        Ok(share >= least_share)
    }

    fn store_share(&self) -> Result<f64, EngineError> {
        let share = |it: &Position<'_>| self.block_share(&it.run.tables[it.at], it.fraction);
        Ok(self.positions().iter().map(share).sum::<Result<f64, _>>()? / STORE_SAMPLES as f64)
    }

    /// The share of garbage in the block at this fraction of the file.
    fn block_share(&self, table: &Arc<Table>, fraction: f64) -> Result<f64, EngineError> {
        let keys = table.keys_of_block_at(fraction, &self.cache)?;
        let mut cursor = TableCursor::cached(Arc::clone(table), 0, Arc::clone(&self.cache));
        cursor.seek(keys.start())?;
        let (mut all, mut garbage) = (0, 0);
        while cursor.is_valid() && cursor.key() <= keys.end().as_slice() {
            let bytes = entry_bytes(cursor.key(), cursor.item());
            all += bytes;
            garbage +=
                bytes.saturating_sub(self.needed_bytes(table, cursor.key(), cursor.item())?);
            cursor.next()?;
        }
        Ok(garbage as f64 / all.max(1) as f64)
    }

    /// How much of an entry of `table` is no garbage: as much as the newest value of its key has.
    /// A rewrite must free the rest, or the same SSTable would be found again and again.
    fn needed_bytes(&self, table: &Table, key: &[u8], own: Item<'_>) -> Result<u64, EngineError> {
        let live_bytes = |item: Item<'_>| {
            let has_expired = item.expires_s != 0 && item.expires_s <= self.expired_s;
            (item.kind != Kind::Tombstone && !has_expired).then(|| entry_bytes(key, item))
        };
        if let Some(it) = self.newer_entry(table, key)? {
            let item = Item { kind: it.kind, expires_s: it.expires_s, value: &it.value };
            return Ok(live_bytes(item).unwrap_or(0));
        }
        if let Some(bytes) = live_bytes(own) {
            return Ok(bytes);
        }
        // The newer SSTables do not have the key. A tombstone stays if an older one has.
        let older = self.current.version.find(key, &self.cache, |it| it.id() != table.id())?;
        Ok(older.map_or(0, |_| key.len() as u64))
    }

    fn newer_entry(&self, table: &Table, key: &[u8]) -> Result<Option<Found>, EngineError> {
        if let Some(found) = self.with_memtables.then(|| self.current.in_memory(key)).flatten() {
            return Ok(Some(found));
        }
        let mut is_newer = true;
        self.current.version.find(key, &self.cache, |other| {
            is_newer &= other.id() != table.id();
            is_newer
        })
    }
}

fn entry_bytes(key: &[u8], item: Item<'_>) -> u64 {
    let pointer = Pointer::decode(item.value).filter(|_| item.kind == Kind::Pointer);
    key.len() as u64 + pointer.map_or(item.value.len() as u64, |it| it.bytes.into())
}
