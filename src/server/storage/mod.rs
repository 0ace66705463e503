//! The threads that wait for the disk. The driver waits only for small commits to a quick one.
//!
//! ```text
//!   driver ─ peek ──────────────► engine          memory and the page cache answer at once
//!          ─ OnDisk ─► readers ──► engine.get ──► inbox
//!          ─ a background job's scan ─► scanner, which yields ─► inbox
//!          ─ a job on streamed blocks ─► packer, loaders ─► inbox
//!          ─ round's saves ─► writer: everything that is queued, one engine.commit ─► inbox
//! ```
//!
//! One thread writes, so the saves of a key are committed in order. While one commit waits for its
//! fsync, the next batch grows. The replica bounds how many bytes may wait. Once a round has loaded
//! many bytes, the readers also get the records that are in memory.

mod blocks;
mod durations;
mod loads;
mod scanner;
mod watchdog;
mod window;

pub use durations::Access;
pub use loads::Range;
pub use scanner::BackgroundScan;
pub use watchdog::HANGS;

use crate::inbox::{Inbound, Sender};
use crate::system::clocks::Clocks;
use bytes::{Bytes, BytesMut};
use durations::Durations;
use loads::{Loads, Read, large_bytes};
use parking_lot::{Condvar, Mutex};
use quorate_config::{EngineConfig, NodeConfig, SyncPolicy};
use quorate_engine::{Engine, EngineError, Peek, Write, wal};
use quorate_folder::advice::SALVAGE;
use quorate_protocol::storage::needs_sync;
use quorate_protocol::{Input, TORN, Ticket, ends_round};
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU32, AtomicU64, AtomicUsize};
use std::thread::{self, JoinHandle};
use std::time::Duration;
use watchdog::Watchdog;
use window::Window;

/// Threads that wait for reads from the disk.
const READERS: usize = 4;

/// The most bytes in one commit, unless a single save is larger. It is far below the engine's limit
/// for a batch, because a refused commit would stop all writes.
const COMMIT_BYTES: usize = wal::MAX_BATCH_BYTES / 2;

/// A commit that takes longer is slow.
const SLOW_US: u64 = 5_000;

/// After a commit that took longer than this, none counts as quick for a hundred times as long. A
/// disk may be quick for small writes, and stall at each large one.
const STALL_US: u64 = 50_000;

/// So many quick commits in a row, and the driver may wait for a small one.
const QUICK_COMMITS: u32 = 64;

/// See [`Storage::mark_if_idle`].
const IDLE: Bytes = Bytes::from_static(b"nidle");
const IDLE_US: u64 = 200_000;
const SMALL_BYTES: usize = 64 << 10;
const SMALL_SAVES: usize = 6;

/// Small saves share pieces of memory of this size.
const ROOM_BYTES: usize = 8 << 10;

/// What the engine adds to a key and its value in a batch, at most.
const ENTRY_BYTES: usize = 15;

/// What it adds to a small batch, at most.
const FRAMING_BYTES: usize = 256;

/// Where saves are committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Commits {
    /// By the driver itself: the engine never waits for a disk.
    Inline,
    /// By a thread of their own.
    Threaded,
}

impl Commits {
    /// Only `memory` has no disk to wait for.
    pub fn of(engine: &EngineConfig) -> Commits {
        match engine {
            EngineConfig::Memory => Commits::Inline,
            _ => Commits::Threaded,
        }
    }
}

/// What the driver sees of the storage.
pub struct Storage {
    engine: Arc<dyn Engine>,
    commits: Commits,
    saves: Queue<Saves>,
    loads: Queue<Loads>,
    background_scans: Queue<VecDeque<BackgroundScan>>,
    block_jobs: blocks::BlockJobs,
    /// Of saves that are queued or being committed.
    waiting_bytes: AtomicUsize,
    clocks: Clocks,
    pub durations: Durations,
    /// Since the last slow one.
    quick_commits: AtomicU32,
    /// When the latest commit ended. 0: a mark follows it in the log.
    unmarked_us: AtomicU64,
    pub window: Window,
    distrusted_until_us: AtomicU64,
    /// One for each thread.
    watchdogs: [Watchdog; 1 + READERS],
    /// The last error of a read, and when it was logged.
    reported: Mutex<Reported>,
    /// Of commits.
    refused: Mutex<Reported>,
    threads: Mutex<Vec<JoinHandle<()>>>,
}

/// An error that stays is logged so often.
const REPORTED_US: u64 = 60_000_000;

/// An error that comes again and again: the same one is logged once in [`REPORTED_US`], and
/// different ones once in a second.
#[derive(Default)]
struct Reported {
    error: String,
    logged_us: u64,
    seen_us: u64,
}

impl Reported {
    fn is_due(&mut self, error: &str, now_us: u64) -> bool {
        self.seen_us = now_us;
        let pause_us = if self.error == error { REPORTED_US } else { 1_000_000 };
        let is_due = self.error.is_empty() || now_us.saturating_sub(self.logged_us) > pause_us;
        if is_due {
            (self.error, self.logged_us) = (error.to_string(), now_us);
        }
        is_due
    }
}

/// Records to save, oldest first.
#[derive(Default)]
pub struct Saves {
    tickets: Vec<Ticket>,
    writes: Vec<Write>,
    bytes: usize,
    /// Room for the copies of small keys and records.
    room: BytesMut,
}

fn must_sync(write: &Write) -> bool {
    matches!(write, Write::Put { key, .. } if needs_sync(key))
}

impl Saves {
    /// Saves a record. `expires_s` is 0 if it never expires.
    pub fn put(&mut self, ticket: Ticket, key: Bytes, value: Bytes, expires_s: u64) {
        let (key, value) = (self.copy(key), self.copy(value));
        match expires_s {
            0 => self.push(ticket, Write::Put { key, value }),
            _ => self.push(ticket, Write::PutUntil { key, value, expires_s }),
        }
    }

    /// The writer gets copies, side by side. Memory that one core frees and the other one uses
    /// again costs more than that.
    fn copy(&mut self, bytes: Bytes) -> Bytes {
        if bytes.len() > ROOM_BYTES / 8 {
            return bytes;
        }
        if self.room.capacity() < bytes.len() {
            self.room.reserve(ROOM_BYTES);
        }
        self.room.extend_from_slice(&bytes);
        self.room.split().freeze()
    }

    pub fn push(&mut self, ticket: Ticket, write: Write) {
        self.bytes += size(&write);
        self.tickets.push(ticket);
        self.writes.push(write);
    }

    pub fn is_empty(&self) -> bool {
        self.tickets.is_empty()
    }

    fn append(&mut self, later: &mut Saves) {
        self.bytes += std::mem::take(&mut later.bytes);
        self.tickets.append(&mut later.tickets);
        self.writes.append(&mut later.writes);
    }

    /// Takes what one commit may hold, oldest first.
    fn take(&mut self) -> Option<Saves> {
        if self.is_empty() {
            return None;
        }
        let (mut count, mut bytes) = (0, 0);
        for write in &self.writes {
            let size = size(write);
            // Without the fsync that follows it, a vote could be read before it is durable.
            if count > 0 && bytes + size > COMMIT_BYTES && !must_sync(write) {
                break;
            }
            (count, bytes) = (count + 1, bytes + size);
        }
        let mut later = Saves {
            tickets: self.tickets.split_off(count),
            writes: self.writes.split_off(count),
            bytes: self.bytes - bytes,
            room: BytesMut::new(),
        };
        self.bytes = bytes;
        // The journal of the summary lags behind a commit that ends within a round. These writes
        // are not among the bytes that were queued.
        if !self.writes.last().is_some_and(ends_round)
            && let Some(end) = later.writes.iter().position(ends_round)
        {
            self.tickets.push(0);
            self.writes.push(Write::Put { key: TORN, value: Bytes::new() });
            later.tickets.insert(end, 0);
            later.writes.insert(end, Write::Remove { key: TORN });
        }
        Some(std::mem::replace(self, later))
    }
}

/// At least what the engine counts, apart from the removal that [`Saves::take`] adds.
fn size(write: &Write) -> usize {
    let bytes = match write {
        Write::Remove { key } if *key == TORN => return 0,
        Write::Put { key, value } | Write::PutUntil { key, value, .. } => key.len() + value.len(),
        Write::Remove { key } => key.len(),
    };
    ENTRY_BYTES + bytes
}

/// Work for threads that sleep while there is none.
#[derive(Default)]
struct Queue<W> {
    state: Mutex<Work<W>>,
    wake: Condvar,
}

#[derive(Default)]
struct Work<W> {
    work: W,
    closed: bool,
}

impl Storage {
    /// Starts the threads. They end with [`Self::stop`].
    pub fn start(
        engine: Arc<dyn Engine>,
        commits: Commits,
        clocks: Clocks,
        inbox: &Sender,
    ) -> std::io::Result<Arc<Storage>> {
        let storage = Arc::new(Storage {
            engine,
            commits,
            saves: Queue::default(),
            loads: Queue::default(),
            background_scans: Queue::default(),
            block_jobs: Default::default(),
            waiting_bytes: AtomicUsize::new(0),
            clocks,
            durations: Durations::default(),
            window: Window::default(),
            quick_commits: AtomicU32::new(0),
            unmarked_us: AtomicU64::new(0),
            distrusted_until_us: AtomicU64::new(0),
            watchdogs: Default::default(),
            reported: Mutex::default(),
            refused: Mutex::default(),
            threads: Mutex::default(),
        });
        let spawn =
            |name: String, number: usize, work: fn(&Storage, &Watchdog, &Sender), inbox: Sender| {
                let storage = Arc::clone(&storage);
                thread::Builder::new()
                    .name(name)
                    .spawn(move || work(&storage, &storage.watchdogs[number], &inbox))
            };
        let mut threads = Vec::with_capacity(READERS + 2);
        if commits == Commits::Threaded {
            threads.push(spawn("writer".into(), READERS, Storage::write, inbox.clone())?);
        }
        for number in 0..READERS {
            let name = format!("reader-{number}");
            threads.push(spawn(name, number, Storage::read, inbox.for_readers())?);
        }
        threads.push(scanner::spawn(Arc::clone(&storage), inbox.for_readers())?);
        threads.extend(blocks::spawn(&storage, inbox)?);
        *storage.threads.lock() = threads;
        Ok(storage)
    }

    /// Applies the settings that are not those of the engine.
    pub fn configure(&self, config: &NodeConfig) {
        let most = config.cluster.limits.queue_bytes(loads::UNTAKEN_BYTES);
        self.loads.state.lock().work.most_untaken_bytes = Some(most);
        let slow_us = u64::from(config.cluster.timing.slow_ms) * 1_000;
        self.durations.slow_us.store(slow_us, Relaxed);
    }

    /// Each is a sentence about this node, without its subject.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        // An empty commit writes nothing.
        let failure = self.engine.commit(Vec::new()).err().map(|it| format!("is {it}"));
        failure.into_iter().chain(self.durations.warnings(self.clocks.true_us()))
    }

    pub fn engine(&self) -> &dyn Engine {
        &*self.engine
    }

    /// The record of a key. None: it is not in memory.
    pub fn peek(&self, key: &[u8]) -> Option<Result<Option<Bytes>, String>> {
        match self.engine.peek(key) {
            Ok(Peek::Found(record)) => Some(Ok(Some(record))),
            Ok(Peek::Absent) => Some(Ok(None)),
            Ok(Peek::OnDisk) => None,
            Err(error) => Some(Err(self.report(error))),
        }
    }

    /// Reads a record; the result comes through the inbox.
    pub fn load(&self, ticket: Ticket, key: Bytes, expires_us: u64) {
        self.queue_read(ticket, Read::Record { key, expires_us });
    }

    /// The driver has taken such a result.
    pub fn took(&self, loaded: &Result<Option<Bytes>, String>) {
        if let Some(bytes) = large_bytes(loaded) {
            self.loads.state.lock().work.untaken_bytes -= bytes;
            self.loads.wake.notify_all();
        }
    }

    /// Reads a range; the result comes through the inbox.
    pub fn scan(&self, ticket: Ticket, range: Range) {
        self.queue_read(ticket, Read::Range(range));
    }

    fn queue_read(&self, ticket: Ticket, read: Read) {
        let mut state = self.loads.state.lock();
        state.work.waiting.reads.push_back((ticket, read));
        let is_paused = state.work.is_paused();
        drop(state);
        if !is_paused {
            self.loads.wake.notify_one();
        }
    }

    /// Whether the driver commits by itself.
    pub fn commits_inline(&self) -> bool {
        self.commits == Commits::Inline
    }

    /// Whether nothing waits for the disk, which has been quick for a while. Then the driver may
    /// commit a few saves by itself.
    pub fn is_calm(&self, saves: &Saves) -> bool {
        self.quick_commits.load(Relaxed) >= QUICK_COMMITS
            && self.waiting_bytes() == 0
            && saves.bytes < SMALL_BYTES
            && saves.tickets.len() <= SMALL_SAVES
            && self.engine.has_room((saves.bytes + FRAMING_BYTES) as u64)
    }

    pub fn hangs(&self) -> bool {
        let now_us = self.clocks.true_us();
        self.watchdogs.iter().any(|it| it.hangs(now_us))
    }

    /// Bytes that wait for the disk.
    pub fn waiting_bytes(&self) -> usize {
        self.waiting_bytes.load(Relaxed)
    }

    /// Queues a round's saves for the writer; the answer comes through the inbox. `saves` is empty
    /// afterwards and keeps its capacity.
    pub fn queue(&self, saves: &mut Saves) {
        self.waiting_bytes.fetch_add(saves.bytes, Relaxed);
        let mut state = self.saves.state.lock();
        let idle = state.work.is_empty();
        state.work.append(saves);
        drop(state);
        if idle {
            self.saves.wake.notify_one();
        }
    }

    /// Commits at once, on the caller's thread. Returns what the driver is told of it.
    pub fn commit(&self, saves: Saves) -> Inbound {
        let Saves { tickets, writes, .. } = saves;
        let begun_us = self.clocks.true_us();
        let sync = writes.iter().any(must_sync).then_some(SyncPolicy::Always);
        let result = self.engine.commit_with(writes, sync).map_err(|error| error.to_string());
        let took_us = self.clocks.true_us() - begun_us;
        self.durations.record(Access::Commit, begun_us, begun_us + took_us);
        self.unmarked_us.store(begun_us + took_us, Relaxed);
        if took_us > STALL_US {
            self.distrusted_until_us.store(begun_us + 100 * took_us.min(1_000_000), Relaxed);
        }
        let is_slow = took_us > SLOW_US || begun_us < self.distrusted_until_us.load(Relaxed);
        let quick = if is_slow { 0 } else { self.quick_commits.load(Relaxed) + 1 };
        self.quick_commits.store(quick.min(QUICK_COMMITS), Relaxed);
        if let Err(error) = &result
            && self.refused.lock().is_due(error, begun_us)
        {
            tracing::error!(records = tickets.len(), "commit failed: {error}");
        }
        Inbound::Saved { tickets, result }
    }

    /// Damage to the last batch of a log looks like a write that a crash has interrupted. So once
    /// commits have ceased, this adds a batch that nobody would miss. It needs no fsync.
    pub fn mark_if_idle(&self) {
        let ended_us = self.unmarked_us.load(Relaxed);
        if ended_us > 0
            && self.clocks.true_us() >= ended_us + IDLE_US
            && self.unmarked_us.compare_exchange(ended_us, 0, Relaxed, Relaxed).is_ok()
        {
            let mark = Write::Put { key: IDLE, value: Bytes::from_static(b"1") };
            // The next commit reports a failure.
            let _ = self.engine.commit_with(vec![mark], Some(SyncPolicy::Never));
        }
    }

    /// The writer's thread.
    fn write(&self, watchdog: &Watchdog, inbox: &Sender) {
        loop {
            match self.window.left_us(self.clocks.true_us()) {
                us @ 1.. if self.waiting_bytes() < SMALL_BYTES => {
                    thread::sleep(Duration::from_micros(us))
                }
                // Let the driver add to the batch first if it is about to.
                _ => thread::yield_now(),
            }
            let Some(saves) = self.saves.take(Saves::take) else { return };
            let (bytes, begun_us) = (saves.bytes, self.clocks.true_us());
            let saved = watchdog.watch(&self.clocks, || self.commit(saves));
            self.window.committed(begun_us, self.clocks.true_us());
            self.waiting_bytes.fetch_sub(bytes, Relaxed);
            // The driver is gone only if the node is stopping; then nobody waits for the result.
            let _ = inbox.blocking_send(saved);
        }
    }

    /// A reader's thread.
    fn read(&self, watchdog: &Watchdog, inbox: &Sender) {
        while let Some((ticket, read)) = self.loads.take(Loads::next) {
            let answer = match read {
                Read::Record { expires_us, .. } if self.clocks.now().mono_us >= expires_us => {
                    Inbound::Input(Input::Skipped { ticket })
                }
                Read::Record { key, .. } => {
                    let begun_us = self.clocks.true_us();
                    let result = watchdog.watch(&self.clocks, || self.engine.get(&key));
                    let ended_us = self.clocks.true_us();
                    self.durations.record(Access::Read, begun_us, ended_us);
                    let result = result.map_err(|error| self.report(error));
                    if let Some(bytes) = large_bytes(&result) {
                        self.loads.state.lock().work.found_large(key, bytes);
                    }
                    Inbound::Loaded { ticket, result, took_us: ended_us.saturating_sub(begun_us) }
                }
                Read::Range(range) => {
                    let result = range.read(self.engine()).map_err(|error| self.report(error));
                    Inbound::Scanned { ticket, result }
                }
            };
            let _ = inbox.blocking_send(answer);
        }
    }

    /// Logs an error of a read that will be tried again and again: the same one once a minute.
    fn report(&self, error: EngineError) -> String {
        let error = error.to_string();
        if self.reported.lock().is_due(&error, self.clocks.true_us()) {
            tracing::error!("cannot read all records: {error}. If a file is damaged, {SALVAGE}");
        }
        error
    }

    /// What keeps this node from reading all its records.
    pub fn problem(&self) -> Option<String> {
        let reported = self.reported.lock();
        let is_new = self.clocks.true_us().saturating_sub(reported.seen_us) < 2 * REPORTED_US;
        let is_there = is_new && !reported.error.is_empty();
        is_there.then(|| {
            let passing = "This is reported for two minutes after the last error";
            let advice = format!("If a file is damaged, {SALVAGE}");
            format!("cannot read all its records: {}. {passing}. {advice}", reported.error)
        })
    }

    /// Lets the writer finish what is queued, and waits for all threads. Blocks.
    pub fn stop(&self) {
        self.saves.close();
        self.loads.state.lock().work.clear();
        self.loads.close();
        self.background_scans.state.lock().work.clear();
        self.background_scans.close();
        self.block_jobs.close();
        for thread in self.threads.lock().drain(..) {
            if thread.join().is_err() {
                tracing::error!("a storage thread had panicked");
            }
        }
    }
}

impl<W> Queue<W> {
    fn close(&self) {
        self.state.lock().closed = true;
        self.wake.notify_all();
    }

    /// Waits for work; None once the queue is closed and empty.
    fn take<T>(&self, mut some: impl FnMut(&mut W) -> Option<T>) -> Option<T> {
        let mut state = self.state.lock();
        loop {
            if let Some(work) = some(&mut state.work) {
                return Some(work);
            }
            if state.closed {
                return None;
            }
            self.wake.wait(&mut state);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_commit_takes_what_it_may_hold_and_at_least_one_save() {
        let mut saves = Saves::default();
        for (ticket, mib) in (1..).zip([8, 8, 1, 40, 1]) {
            let value = vec![0; (mib << 20) - ENTRY_BYTES].into();
            saves.push(ticket, Write::Put { key: Bytes::new(), value });
        }
        let taken = std::iter::from_fn(|| saves.take()).map(|it| (it.tickets, it.bytes >> 20));
        let expected = [(vec![1, 2], 16), (vec![3], 1), (vec![4], 40), (vec![5], 1)];
        assert_eq!(taken.collect::<Vec<_>>(), expected);
        assert_eq!(saves.bytes, 0);
    }

    #[test]
    fn a_round_in_several_commits_is_marked_as_torn_until_its_last_one() {
        let mut saves = Saves::default();
        let keys = ["a", "b", "u1", "c", "u2"];
        for (key, mib) in keys.into_iter().zip([10, 10, 0, 10, 0]) {
            saves.push(0, Write::Put { key: key.into(), value: vec![0; mib << 20].into() });
        }
        let name = |write: &Write| match write {
            Write::Remove { key } => format!("-{}", key.escape_ascii()),
            Write::Put { key, .. } | Write::PutUntil { key, .. } => key.escape_ascii().to_string(),
        };
        let names = |it: Saves| Vec::from_iter(it.writes.iter().map(name)).join(" ");
        let taken = Vec::from_iter(std::iter::from_fn(|| saves.take()).map(names));
        assert_eq!(taken, ["a ntorn", "b -ntorn u1", "c u2"]);
        assert_eq!(saves.bytes, 0);
    }
}
