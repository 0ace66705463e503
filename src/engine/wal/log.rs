//! Appends records to the write-ahead log.

use super::active;
use super::pool::Pool;
use super::record::{Change, ChecksumSeed, Group};
use super::segment::{self, HEADER_BYTES, write_zeros};
use crate::disk::Handle;
use parking_lot::Mutex;
use quorate_storage::EngineError;
use std::collections::VecDeque;
use std::sync::Arc;

/// If a segment was not filled with zeros before, this many zeros are written at a time, ahead of
/// the records.
const FILL_BYTES: usize = 256 << 10;

/// The size of a page in the page cache of the operating system.
const PAGE_BYTES: u64 = 4 << 10;

/// The next segment is prepared when a quarter of the active one is full.
const FILL_NEXT_AT: u64 = 4;

/// The settings of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The length of a segment. If a group of batches is longer, it gets its own, longer segment.
    pub segment_bytes: u64,
    /// How many old segments are kept for reuse.
    pub spares: usize,
    /// The id of a new log. An existing log keeps its id. With the id, the log notices segments of
    /// another folder.
    pub log_id: u64,
    /// Whether new segments are filled with zeros. This makes `fdatasync` faster. It has no benefit
    /// if commits do not wait for the disk.
    pub zeros: bool,
}

/// The result of an append.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Appended {
    /// The sequence number of the first change. The following changes have the next numbers.
    pub first_sequence: u64,
    /// The sequence number of the last change. Without any change, it is `first_sequence - 1`.
    pub last_sequence: u64,
    /// The number of bytes that were written.
    pub bytes: u64,
    /// Whether a new segment was started.
    pub switched: bool,
    /// Whether [`maintain`](super::maintain) must be called.
    pub needs_maintenance: bool,
}

/// A segment, for statistics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Segment {
    pub number: u64,
    /// The size of the header and of all records.
    pub bytes: u64,
    /// The last sequence number in this segment. If it has no records, the last one before it.
    pub last_sequence: u64,
}

/// A full segment. It is recycled when all its records are in SSTables.
struct Sealed {
    segment: Segment,
    /// The open file, if it still has to be synchronised.
    unsynced: Option<Handle>,
}

/// A segment that was prepared. It has a header and a name, but no records yet.
pub(super) struct Next {
    pub number: u64,
    pub handle: Handle,
    /// The file was written up to this offset before, so writing there again changes no metadata.
    pub filled: u64,
    /// Whether the name of the file is durable.
    pub named: bool,
}

/// Appends records to the log. The engine protects it with a mutex. [`sync`](super::sync),
/// [`maintain`](super::maintain) and [`retire`](super::retire) release this mutex while they wait
/// for the disk.
pub struct Log {
    pub(super) pool: Pool,
    log_id: u64,
    pub(super) zeros: bool,
    /// Full segments, oldest first.
    sealed: VecDeque<Sealed>,
    /// The number of the active segment.
    pub(super) number: u64,
    /// The file of the active segment.
    pub(super) handle: Handle,
    /// The seed for the checksums of the active segment.
    seed: ChecksumSeed,
    /// The offset of the next record in the active segment.
    at: u64,
    /// The active segment was written up to this offset before, with zeros or old records.
    filled: u64,
    /// Whether the active segment was filled before it became active.
    is_used: bool,
    next_sequence: u64,
    /// All changes up to this sequence number are durable, in the log or in SSTables.
    durable_sequence: u64,
    /// A buffer for the records of a group.
    group: Group,
    /// The next segment, if it is ready.
    pub(super) next: Option<Next>,
    /// The first error. After it nothing more is written.
    failure: Option<String>,
    /// A thread holds this lock while it prepares the next segment.
    pub(super) maintaining: Arc<Mutex<()>>,
    /// A thread holds this lock while it recycles old segments.
    pub(super) retiring: Arc<Mutex<()>>,
}

impl Log {
    /// Starts with an active segment whose header and name are durable.
    pub(super) fn begin(
        pool: Pool,
        log_id: u64,
        zeros: bool,
        sealed: Vec<Segment>,
        active: Next,
        last_sequence: u64,
    ) -> Log {
        let sealed = sealed.into_iter().map(|segment| Sealed { segment, unsynced: None });
        Log {
            pool,
            log_id,
            zeros,
            sealed: sealed.collect(),
            number: active.number,
            handle: active.handle,
            seed: ChecksumSeed::new(log_id, active.number),
            at: HEADER_BYTES,
            filled: active.filled,
            is_used: active.filled > 0,
            next_sequence: last_sequence + 1,
            durable_sequence: last_sequence,
            group: Group::default(),
            next: None,
            failure: None,
            maintaining: Arc::default(),
            retiring: Arc::default(),
        }
    }

    /// The sequence number of the last change that was appended. It may not be durable yet. 0 if
    /// there was no change.
    pub fn last_sequence(&self) -> u64 {
        self.next_sequence - 1
    }

    /// All changes up to this sequence number survive a power failure.
    pub fn durable_sequence(&self) -> u64 {
        self.durable_sequence
    }

    /// Appends one batch: see [`append_many`](Log::append_many).
    pub fn append<'a>(
        &mut self,
        batch: impl IntoIterator<Item = Change<'a>>,
    ) -> Result<Appended, EngineError> {
        self.append_many([batch])
    }

    /// Appends several batches with one write. They are not durable yet.
    ///
    /// # Errors
    /// If one batch is too long, nothing is written. Use `check_batch` to
    /// find such a batch before. After an I/O error the log is read-only.
    pub fn append_many<'a, B>(
        &mut self,
        batches: impl IntoIterator<Item = B>,
    ) -> Result<Appended, EngineError>
    where
        B: IntoIterator<Item = Change<'a>>,
    {
        self.check_writable()?;
        self.group.clear();
        for batch in batches {
            let pushed = self.group.push(batch);
            pushed.map_err(|what| EngineError::refused(self.pool.folder().path(), what))?;
        }
        let (first_sequence, bytes) = (self.next_sequence, self.group.bytes());
        let full = self.at + bytes > self.pool.segment_bytes();
        let switched = bytes > 0 && full && self.at > HEADER_BYTES;
        if switched {
            self.switch().inspect_err(|error| self.fail(error))?;
        }
        if bytes > 0 {
            let (_, next) =
                self.group.finish(self.seed, self.at, first_sequence, self.durable_sequence);
            let padding = self.padding(bytes);
            let written = self.handle.write(self.group.padded(padding), self.at);
            written.inspect_err(|error| self.fail(error))?;
            self.at += bytes;
            self.next_sequence = next;
            self.fill_ahead().inspect_err(|error| self.fail(error))?;
            self.handle.check_committed(false).inspect_err(|error| self.fail(error))?;
        }
        let needs_maintenance =
            switched || self.calls_for_next() && self.at - bytes < self.fill_next_at();
        let last_sequence = self.last_sequence();
        Ok(Appended { first_sequence, last_sequence, bytes, switched, needs_maintenance })
    }

    /// Whether so many bytes are appended without zeros, and to the active segment.
    pub fn has_room(&self, bytes: u64) -> bool {
        self.at + bytes <= if self.zeros { self.filled } else { self.pool.segment_bytes() }
    }

    /// Writes zeros ahead of the records if the segment was not filled before. Otherwise each
    /// `fdatasync` would take several times as long, because it would have to write metadata for
    /// new blocks.
    fn fill_ahead(&mut self) -> Result<(), EngineError> {
        if !self.zeros || self.at <= self.filled {
            return Ok(());
        }
        let left = self.pool.segment_bytes().saturating_sub(self.at);
        let step = left.min(FILL_BYTES as u64);
        write_zeros(&self.handle, self.at, step)?;
        self.filled = self.at + step;
        Ok(())
    }

    /// How many zeros to write after `bytes` bytes of records, to fill the last page of a recycled
    /// segment. Otherwise the operating system may have to read the rest of the page from the disk,
    /// and all commits would wait for that.
    fn padding(&self, bytes: u64) -> usize {
        let (begun, end) = (self.at.next_multiple_of(PAGE_BYTES), self.at + bytes);
        if !self.is_used || end <= begun {
            return 0;
        }
        let most = self.pool.segment_bytes().max(end);
        (end.next_multiple_of(PAGE_BYTES).min(most) - end) as usize
    }

    fn fill_next_at(&self) -> u64 {
        self.pool.segment_bytes() / FILL_NEXT_AT
    }

    /// Whether the active segment is so full that the next one must be prepared.
    pub(super) fn calls_for_next(&self) -> bool {
        self.at >= self.fill_next_at()
    }

    /// Whether the active segment will be full before the next one, of which so many bytes are
    /// filled. Both are taken to go on at the rate that they had since the filling began.
    pub(super) fn outruns(&self, filled: u64) -> bool {
        let (begin, bytes) = (self.fill_next_at(), self.pool.segment_bytes());
        let share = |part: u64, whole: u64| part as f64 / whole.max(1) as f64;
        share(self.at.saturating_sub(begin), bytes - begin) > share(filled, bytes)
    }

    /// The oldest file that must be synchronised, and the sequence number up to which the log is
    /// durable after that. The caller synchronises the file without the lock of the log, and then
    /// calls [`mark_durable`](Log::mark_durable).
    pub(crate) fn unsynced(&self) -> Option<(Handle, u64)> {
        let last = self.last_sequence();
        let active = || (last > self.durable_sequence).then(|| (self.handle.clone(), last));
        self.unsynced_sealed().or_else(active)
    }

    /// Like `unsynced`, but only for full segments.
    pub(crate) fn unsynced_sealed(&self) -> Option<(Handle, u64)> {
        self.sealed.iter().find_map(|sealed| {
            let handle = sealed.unsynced.as_ref()?;
            Some((handle.clone(), sealed.segment.last_sequence))
        })
    }

    /// All changes up to `sequence` are durable now, in the log or in SSTables.
    pub(crate) fn mark_durable(&mut self, sequence: u64) {
        self.durable_sequence = self.durable_sequence.max(sequence.min(self.last_sequence()));
        for sealed in &mut self.sealed {
            if sealed.segment.last_sequence <= self.durable_sequence {
                sealed.unsynced = None;
            }
        }
    }

    /// Synchronises the log. Returns whether this was necessary.
    pub fn sync(&mut self) -> Result<bool, EngineError> {
        self.check_writable()?;
        let mut any = false;
        while let Some((handle, sequence)) = self.unsynced() {
            handle.sync().inspect_err(|error| self.fail(error))?;
            self.mark_durable(sequence);
            any = true;
        }
        Ok(any)
    }

    /// Fails if the active segment was removed, replaced or cut.
    pub(crate) fn check_active(&self) -> Result<(), EngineError> {
        self.handle.check_whole(self.pool.segment_bytes())
    }

    /// Continues in the next segment.
    ///
    /// The full segment is synchronised later, by `sync` or by `maintain`. If the segment before it
    /// was not synchronised either, this waits for that one. So at most two segments can be
    /// incomplete after a power failure.
    fn switch(&mut self) -> Result<(), EngineError> {
        while let Some((handle, sequence)) = self.unsynced_sealed() {
            handle.sync()?;
            self.mark_durable(sequence);
        }
        let next = match self.next.take() {
            Some(next) => next,
            None => self.make_next_at_once()?,
        };
        if !next.named {
            self.pool.folder().sync()?;
        }
        active::advance(self.pool.folder(), self.number, next.number)?;
        let last_sequence = self.last_sequence();
        let segment = Segment { number: self.number, bytes: self.at, last_sequence };
        let handle = std::mem::replace(&mut self.handle, next.handle);
        let unsynced = (last_sequence > self.durable_sequence).then_some(handle);
        self.sealed.push_back(Sealed { segment, unsynced });
        self.number = next.number;
        self.seed = ChecksumSeed::new(self.log_id, next.number);
        self.at = HEADER_BYTES;
        self.filled = next.filled;
        self.is_used = next.filled > 0;
        Ok(())
    }

    /// Creates the next segment if none was prepared in time.
    fn make_next_at_once(&mut self) -> Result<Next, EngineError> {
        let header = self.next_header();
        let spare = self.pool.take_at_once()?;
        spare.write_header(&header)?;
        let filled = spare.filled;
        let handle = spare.into_segment(self.pool.folder(), header.number)?;
        Ok(Next { number: header.number, handle, filled, named: false })
    }

    /// The header of the segment that follows the active one.
    pub(super) fn next_header(&self) -> segment::Header {
        segment::Header {
            log_id: self.log_id,
            number: self.number + 1,
            previous: self.number,
            durable_sequence: self.durable_sequence,
        }
    }

    /// Removes the oldest segment from the log if all its records are in SSTables.
    pub(super) fn pop_flushed(&mut self, flushed_sequence: u64) -> Option<u64> {
        let oldest = self.sealed.front()?;
        if oldest.segment.last_sequence > flushed_sequence {
            return None;
        }
        self.mark_durable(flushed_sequence);
        self.sealed.pop_front().map(|sealed| sealed.segment.number)
    }

    /// All segments that may have records, oldest first.
    pub fn segments(&self) -> Vec<Segment> {
        let last_sequence = self.last_sequence();
        let active = Segment { number: self.number, bytes: self.at, last_sequence };
        self.sealed.iter().map(|sealed| sealed.segment).chain([active]).collect()
    }

    /// How many bytes a replay would have to read if all changes up to `sequence` were in SSTables.
    #[cfg(test)]
    pub(crate) fn bytes_since(&self, sequence: u64) -> u64 {
        let segments = self.segments().into_iter();
        segments.filter(|segment| segment.last_sequence > sequence).map(|s| s.bytes).sum()
    }

    /// Fails if there was an error before. After a failed fsync, a later one may succeed although
    /// data was lost. So nothing more may be written.
    pub(super) fn check_writable(&self) -> Result<(), EngineError> {
        match &self.failure {
            Some(failure) => Err(EngineError::ReadOnly(failure.clone())),
            None => Ok(()),
        }
    }

    /// Makes the log read-only after an error. Must also be called if a file from
    /// `unsynced` could not be synchronised.
    pub fn fail(&mut self, error: &EngineError) {
        self.failure.get_or_insert_with(|| error.to_string());
    }

    /// Makes everything durable, and closes the log. A second call does nothing.
    pub fn close(&mut self) -> Result<(), EngineError> {
        const CLOSED: &str = "the log is closed";
        if self.failure.as_deref() == Some(CLOSED) {
            return Ok(());
        }
        self.sync()?;
        self.failure = Some(CLOSED.into());
        Ok(())
    }
}
