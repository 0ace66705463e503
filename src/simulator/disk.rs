//! A machine's disk and the engine on it: an append-only log of batches with checksums, and an
//! index in memory. The log is replayed at each start.
//!
//! ```text
//!   log   [length 4][xxh3 8][entries]  [length][xxh3][entries]  …│…
//!                                                              synced
//!   entry [key length 4][value length 4][xxh3 8][key][value]
//! ```
//!
//! It has the guarantees of [`Engine`] and the faults of a real disk. A power cut loses what was
//! not synchronised and may tear the last batch, bits flip, and the disk can be full.

use bytes::Bytes;
use parking_lot::Mutex;
use quorate_config::{EngineConfig, SyncPolicy};
use quorate_storage::{Engine, EngineError, Peek, Show, Stats, Write, show};
use rand::{Rng, RngExt};
use std::collections::BTreeMap;
use std::ops::Bound;
use xxhash_rust::xxh3::xxh3_64;

const HEAD: usize = 12;
const ENTRY_HEAD: usize = 16;
/// A longer log is rewritten if most of it is obsolete.
const REWRITE_BYTES: usize = 1 << 20;

/// What survives a crash on this disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Durability {
    Log(SyncPolicy),
    /// What is not synchronised is lost with the process.
    Buffered(SyncPolicy),
    /// Nothing survives the process.
    Memory,
}

impl Durability {
    pub fn of(engine: &EngineConfig) -> Self {
        match engine {
            EngineConfig::Memory => Durability::Memory,
            EngineConfig::Lsm(lsm) => Durability::Log(lsm.sync),
            EngineConfig::Hash(hash) => Durability::Log(hash.sync),
            EngineConfig::Btree(btree) if btree.sync == SyncPolicy::Always => {
                Durability::Log(SyncPolicy::Always)
            }
            EngineConfig::Btree(btree) => Durability::Buffered(btree.sync),
        }
    }

    /// Whether a commit waits for the disk.
    pub(crate) fn syncs_each_commit(self) -> bool {
        matches!(
            self,
            Durability::Log(SyncPolicy::Always) | Durability::Buffered(SyncPolicy::Always)
        )
    }

    /// What survives of the saves for which the node asks for an fsync.
    pub(crate) fn on_request(self) -> Self {
        if self == Durability::Memory { self } else { Durability::Log(SyncPolicy::Always) }
    }

    pub(crate) fn syncs_at_intervals(self) -> bool {
        match self {
            Durability::Log(policy) | Durability::Buffered(policy) => {
                policy == SyncPolicy::Interval
            }
            Durability::Memory => false,
        }
    }
}

pub(super) struct Disk {
    name: String,
    pub durability: Durability,
    /// The end of the process loses all that was not synchronised.
    pub is_volatile: bool,
    state: Mutex<State>,
    /// An earlier log.
    snapshot: Vec<u8>,
}

#[derive(Default)]
struct State {
    log: Vec<u8>,
    synced: usize,
    index: BTreeMap<Bytes, Span>,
    live_bytes: usize,
    full: bool,
    fails_scans: bool,
    /// While synchronisations are ignored: what the end of the process leaves of the log.
    kept: Option<usize>,
    read_only: Option<String>,
    stats: Stats,
}

/// Where a key's newest entry lies in the log.
#[derive(Clone, Copy)]
struct Span {
    at: usize,
    length: usize,
}

impl Disk {
    pub fn new(name: String, durability: Durability) -> Self {
        let is_volatile = matches!(durability, Durability::Buffered(_));
        Disk { name, durability, is_volatile, state: Mutex::default(), snapshot: Vec::new() }
    }

    /// On a full disk commits fail until it has space again and the node has restarted.
    pub fn set_full(&self, full: bool) {
        self.state.lock().full = full;
    }

    /// From now on, synchronisations do nothing, and the end of the process loses what is written.
    /// Afterwards the disk writes what it has kept back.
    pub(crate) fn ignore_syncs(&self, ignores: bool) {
        let mut state = self.state.lock();
        match (ignores, state.kept) {
            (true, None) => state.kept = Some(state.log.len()),
            (false, Some(_)) => (state.kept, state.synced) = (None, state.log.len()),
            _ => {}
        }
    }

    pub(crate) fn fail_scans(&self, fails: bool) {
        self.state.lock().fails_scans = fails;
    }

    /// An access has failed: no more writes until the engine starts again.
    pub(crate) fn break_down(&self, why: &str) {
        self.state.lock().read_only.get_or_insert_with(|| why.to_string());
    }

    /// Makes durable what was committed.
    pub fn sync(&self) {
        let mut state = self.state.lock();
        if state.kept.is_none() {
            state.synced = state.log.len();
        }
        state.stats.wal_syncs += 1;
    }

    /// The process crashed while it wrote `batch`: none, some or all of its bytes were written.
    /// An engine that has failed before writes nothing.
    pub fn interrupt(&self, batch: &[Write], random: &mut impl Rng) {
        if !matches!(self.durability, Durability::Log(_)) || batch.is_empty() {
            return;
        }
        let bytes = encode(batch);
        let kept = match random.random_range(0..3) {
            0 => 0,
            1 => bytes.len(),
            _ => random.random_range(0..bytes.len()),
        };
        let mut state = self.state.lock();
        if state.read_only.is_none() {
            state.log.extend_from_slice(&bytes[..kept]);
        }
    }

    /// The machine lost power: only a part of what was not synchronised remains.
    pub(crate) fn lose_power(&self, random: &mut impl Rng) {
        let mut state = self.state.lock();
        let synced = state.synced.min(state.log.len());
        let kept = random.random_range(synced..=state.log.len());
        state.log.truncate(kept);
    }

    /// The process has ended: from now on the disk shows what the next one will find.
    pub fn stop(&self) {
        let mut state = self.state.lock();
        if self.durability == Durability::Memory {
            *state = State { full: state.full, ..State::default() };
        }
        if self.is_volatile {
            let synced = state.synced;
            state.log.truncate(synced);
        }
        if let Some(kept) = state.kept {
            state.log.truncate(kept);
        }
        // The next start reports a damaged log.
        let _ = replay(&mut state);
    }

    /// Flips one bit. False: the disk is empty.
    pub fn rot(&self, random: &mut impl Rng) -> bool {
        let mut state = self.state.lock();
        if state.log.is_empty() {
            return false;
        }
        let at = random.random_range(0..state.log.len());
        state.log[at] ^= 1 << random.random_range(0..8);
        true
    }

    /// Replaces the disk by an empty one.
    pub fn replace(&self) {
        *self.state.lock() = State::default();
    }

    /// Keeps what is synchronised. False: that is damaged.
    pub(crate) fn take_snapshot(&mut self) -> bool {
        let State { log, synced, .. } = self.state.get_mut();
        let mut copy = State { log: log[..log.len().min(*synced)].to_vec(), ..State::default() };
        let is_whole = replay(&mut copy) == Ok(copy.log.len());
        if is_whole {
            self.snapshot = copy.log;
        }
        is_whole
    }

    /// Fills an empty disk with the snapshot, without these keys.
    pub fn restore(&self, without: &[Bytes]) {
        let removals = Vec::from_iter(without.iter().map(|it| Write::Remove { key: it.clone() }));
        self.state.lock().log = [&self.snapshot[..], &encode(&removals)].concat();
    }

    /// Starts the engine: replays the log, removes a torn last batch, and takes writes again.
    ///
    /// # Errors
    /// A damaged batch that is not the last one.
    pub fn open(&self) -> Result<(), EngineError> {
        let mut state = self.state.lock();
        let state = &mut *state;
        if self.durability == Durability::Memory {
            *state = State { full: state.full, ..State::default() };
        }
        state.read_only = None;
        let end = replay(state).map_err(|at| self.corrupt(at, "a batch with its checksum"))?;
        state.log.truncate(end);
        state.synced = end;
        Ok(())
    }

    fn corrupt(&self, at: usize, expected: &str) -> EngineError {
        EngineError::Corrupt {
            path: self.name.clone(),
            offset: at as u64,
            expected: expected.to_string(),
            found: "another one".to_string(),
        }
    }

    fn read(&self, state: &State, span: Span) -> Result<Bytes, EngineError> {
        let entry = state.log.get(span.at..span.at + span.length).and_then(entry);
        match entry.filter(|entry| entry.is_intact()) {
            Some(entry) => Ok(Bytes::copy_from_slice(entry.value)),
            None => Err(self.corrupt(span.at, "an entry with its checksum")),
        }
    }
}

/// Fills the index from the log. Returns the end of the last complete batch. The error is the start
/// of a damaged batch that is not the last one.
fn replay(state: &mut State) -> Result<usize, usize> {
    state.index.clear();
    state.live_bytes = 0;
    let mut at = 0;
    while at < state.log.len() {
        match check(&state.log[at..]) {
            Ok(length) => {
                index(state, at + HEAD, at + HEAD + length);
                at += HEAD + length;
            }
            Err(Damage::Torn) => break,
            Err(Damage::Checksum { length }) if at + HEAD + length == state.log.len() => break,
            Err(Damage::Checksum { .. }) => return Err(at),
        }
    }
    Ok(at)
}

enum Damage {
    Torn,
    Checksum { length: usize },
}

/// The length of the entries of the batch at the beginning of `log`.
fn check(log: &[u8]) -> Result<usize, Damage> {
    if log.len() < HEAD {
        return Err(Damage::Torn);
    }
    let length = number(log, 0);
    let Some(entries) = log.get(HEAD..HEAD + length) else { return Err(Damage::Torn) };
    let sum = u64::from_le_bytes(log[4..HEAD].try_into().unwrap_or_default());
    if sum == xxh3_64(entries) { Ok(length) } else { Err(Damage::Checksum { length }) }
}

fn number(log: &[u8], at: usize) -> usize {
    let bytes = log[at..at + 4].try_into().unwrap_or_default();
    u32::from_le_bytes(bytes) as usize
}

fn checksum(key: &[u8], value: &[u8]) -> u64 {
    xxh3_64(key).rotate_left(1) ^ xxh3_64(value)
}

struct Entry<'a> {
    key: &'a [u8],
    value: &'a [u8],
    sum: u64,
}

impl Entry<'_> {
    fn length(&self) -> usize {
        ENTRY_HEAD + self.key.len() + self.value.len()
    }

    fn is_intact(&self) -> bool {
        self.sum == checksum(self.key, self.value)
    }
}

/// The entry at the beginning of some bytes; None where its lengths lead beyond them.
fn entry(bytes: &[u8]) -> Option<Entry<'_>> {
    let head = bytes.get(..ENTRY_HEAD)?;
    let (key, value) = (number(head, 0), number(head, 4));
    let sum = u64::from_le_bytes(head[8..].try_into().ok()?);
    let middle = ENTRY_HEAD + key;
    Some(Entry {
        key: bytes.get(ENTRY_HEAD..middle)?,
        value: bytes.get(middle..middle + value)?,
        sum,
    })
}

/// Adds the entries of an intact batch to the index.
fn index(state: &mut State, mut at: usize, end: usize) {
    while let Some(entry) = entry(&state.log[at..end]) {
        let span = Span { at, length: entry.length() };
        // An empty value is a tombstone: a record is never empty.
        let replaced = if entry.value.is_empty() {
            state.index.remove(entry.key)
        } else {
            state.live_bytes += span.length;
            state.index.insert(Bytes::copy_from_slice(entry.key), span)
        };
        state.live_bytes -= replaced.map_or(0, |old| old.length);
        at += span.length;
    }
}

fn encode(batch: &[Write]) -> Vec<u8> {
    let mut bytes = vec![0; HEAD];
    for write in batch {
        let (key, value): (&[u8], &[u8]) = match write {
            Write::Put { key, value } | Write::PutUntil { key, value, .. } => (key, value),
            Write::Remove { key } => (key, &[]),
        };
        bytes.extend_from_slice(&(key.len() as u32).to_le_bytes());
        bytes.extend_from_slice(&(value.len() as u32).to_le_bytes());
        bytes.extend_from_slice(&checksum(key, value).to_le_bytes());
        bytes.extend_from_slice(key);
        bytes.extend_from_slice(value);
    }
    seal(&mut bytes);
    bytes
}

/// Fills in the head of a batch.
fn seal(batch: &mut [u8]) {
    let length = (batch.len() - HEAD) as u32;
    let sum = xxh3_64(&batch[HEAD..]);
    batch[..4].copy_from_slice(&length.to_le_bytes());
    batch[4..HEAD].copy_from_slice(&sum.to_le_bytes());
}

/// Copies the live entries into a new log, byte by byte. Flipped bits stay flipped.
fn rewrite(state: &mut State) {
    let mut log = vec![0; HEAD];
    for span in state.index.values_mut() {
        let at = log.len();
        log.extend_from_slice(&state.log[span.at..span.at + span.length]);
        span.at = at;
    }
    seal(&mut log);
    (state.synced, state.log) = (log.len(), log);
}

impl Engine for Disk {
    fn commit_with(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        let mut state = self.state.lock();
        let state = &mut *state;
        if let Some(error) = &state.read_only {
            return Err(EngineError::ReadOnly(error.clone()));
        }
        if state.full {
            let source = std::io::ErrorKind::StorageFull.into();
            let error = EngineError::Io { path: self.name.clone(), source };
            state.read_only = Some(error.to_string());
            return Err(error);
        }
        let start = state.log.len();
        state.log.extend_from_slice(&encode(&batch));
        index(state, start + HEAD, state.log.len());
        state.stats.writes += batch.len() as u64;
        state.stats.wal_bytes += (state.log.len() - start) as u64;
        let sync = sync.map_or(self.durability, Durability::Log);
        if self.durability != Durability::Memory && sync == Durability::Log(SyncPolicy::Always) {
            if state.kept.is_none() {
                state.synced = state.log.len();
            }
            state.stats.wal_syncs += 1;
        }
        let all_synced = state.synced == state.log.len();
        let mostly_obsolete = state.log.len() > 4 * state.live_bytes.max(REWRITE_BYTES / 4);
        if mostly_obsolete && (all_synced || self.durability == Durability::Memory) {
            rewrite(state);
        }
        Ok(())
    }

    fn peek(&self, key: &[u8]) -> Result<Peek, EngineError> {
        Ok(self.get(key)?.map_or(Peek::Absent, Peek::Found))
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        let mut state = self.state.lock();
        state.stats.reads += 1;
        let span = state.index.get(key).copied();
        span.map(|span| self.read(&state, span)).transpose()
    }

    fn scan(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        let state = self.state.lock();
        if quorate_storage::bounds::is_empty(from, to)? {
            return Ok(Vec::new());
        }
        let found = state.index.range::<[u8], _>((from, to)).take(limit);
        found.map(|(key, span)| Ok((key.clone(), self.read(&state, *span)?))).collect()
    }

    fn scan_with(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
        each: &mut Show<'_>,
    ) -> Result<usize, EngineError> {
        let state = self.state.lock();
        if state.fails_scans {
            let source = std::io::ErrorKind::Other.into();
            return Err(EngineError::Io { path: self.name.clone(), source });
        } else if quorate_storage::bounds::is_empty(from, to)? {
            return Ok(0);
        }
        let found = state.index.range::<[u8], _>((from, to)).take(limit);
        show(found.map(|(key, span)| Ok((key, self.read(&state, *span)?))), each)
    }

    fn stats(&self) -> Stats {
        self.state.lock().stats.clone()
    }

    fn close(&self) -> Result<(), EngineError> {
        self.sync();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use rand::SeedableRng;
    use rand_xoshiro::Xoshiro256PlusPlus;

    fn put(key: &str, value: &str) -> Write {
        let bytes = |text: &str| Bytes::copy_from_slice(text.as_bytes());
        Write::Put { key: bytes(key), value: bytes(value) }
    }

    fn disk(policy: SyncPolicy) -> Disk {
        Disk::new("n1".into(), Durability::Log(policy))
    }

    fn held(disk: &Disk) -> Vec<String> {
        let all = disk.scan(Bound::Unbounded, Bound::Unbounded, 99).unwrap();
        let show = |bytes: &Bytes| String::from_utf8_lossy(bytes).into_owned();
        all.iter().map(|(key, value)| format!("{}={}", show(key), show(value))).collect()
    }

    #[test]
    fn a_power_cut_loses_what_was_not_synchronised_and_nothing_else() {
        for seed in 0..50 {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
            let disk = disk(SyncPolicy::Never);
            disk.commit(vec![put("a", "1"), put("b", "1")]).unwrap();
            disk.sync();
            disk.commit(vec![put("a", "2"), put("c", "2")]).unwrap();
            disk.lose_power(&mut random);
            disk.open().unwrap();
            let held = held(&disk);
            let whole = held == ["a=2", "b=1", "c=2"];
            assert!(whole || held == ["a=1", "b=1"], "a batch is all or nothing: {held:?}");
        }
    }

    #[test]
    fn the_disk_of_a_crashed_process_shows_what_the_next_one_finds() {
        for seed in 0..50 {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
            let disk = disk(SyncPolicy::Never);
            disk.commit(vec![put("a", "1")]).unwrap();
            disk.sync();
            disk.commit(vec![put("a", "2")]).unwrap();
            disk.interrupt(&[put("b", "3")], &mut random);
            disk.lose_power(&mut random);
            disk.stop();
            let before = held(&disk);
            disk.open().unwrap();
            assert_eq!(before, held(&disk));
        }
        let disk = Disk::new("n1".into(), Durability::Memory);
        disk.commit(vec![put("a", "1")]).unwrap();
        disk.stop();
        assert!(held(&disk).is_empty());
        let disk = Disk::new("n1".into(), Durability::Buffered(SyncPolicy::Interval));
        disk.commit(vec![put("a", "1")]).unwrap();
        disk.sync();
        disk.commit(vec![put("a", "2")]).unwrap();
        assert_eq!(held(&disk), ["a=2"]);
        disk.stop();
        assert_eq!(held(&disk), ["a=1"], "the process had the rest");
    }

    #[test]
    fn an_interrupted_commit_is_there_whole_or_not_at_all() {
        let mut whole = 0;
        for seed in 0..90 {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
            let disk = disk(SyncPolicy::Always);
            disk.commit(vec![put("a", "1")]).unwrap();
            disk.interrupt(&[put("a", "2"), put("b", "2")], &mut random);
            disk.open().unwrap();
            match held(&disk).as_slice() {
                [one] if one == "a=1" => {}
                [one, two] if one == "a=2" && two == "b=2" => whole += 1,
                other => panic!("{other:?}"),
            }
        }
        assert!((10..60).contains(&whole), "{whole}");
    }

    #[test]
    fn no_commit_follows_a_failed_one_even_in_a_crash() {
        for seed in 0..20 {
            let disk = disk(SyncPolicy::Always);
            disk.commit(vec![put("a", "1")]).unwrap();
            disk.break_down("input/output error");
            disk.interrupt(&[put("a", "3")], &mut Xoshiro256PlusPlus::seed_from_u64(seed));
            disk.open().unwrap();
            assert_eq!(held(&disk), ["a=1"]);
        }
    }

    #[test]
    fn rot_is_an_error_or_a_torn_tail_but_never_a_wrong_value() {
        for seed in 0..200 {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
            let disk = disk(SyncPolicy::Always);
            disk.commit(vec![put("a", "one")]).unwrap();
            disk.commit(vec![put("b", "two")]).unwrap();
            disk.rot(&mut random);
            let values = ["a", "b"].map(|key| disk.get(key.as_bytes()));
            for (value, expected) in values.into_iter().zip(["one", "two"]) {
                assert!(value.is_err() || value.unwrap().unwrap() == expected);
            }
            if disk.open().is_ok() {
                assert!(held(&disk).iter().all(|it| it == "a=one" || it == "b=two"));
            }
        }
    }

    #[test]
    fn a_full_disk_takes_nothing_until_the_next_start() {
        let disk = disk(SyncPolicy::Always);
        disk.set_full(true);
        let full = disk.commit(vec![put("a", "1")]).unwrap_err();
        assert!(matches!(full, EngineError::Io { .. }));
        disk.set_full(false);
        assert!(matches!(disk.commit(vec![put("a", "1")]), Err(EngineError::ReadOnly(_))));
        disk.open().unwrap();
        disk.commit(vec![put("a", "1")]).unwrap();
        assert_eq!(held(&disk), ["a=1"]);
    }

    #[test]
    fn a_log_that_is_mostly_obsolete_is_rewritten_and_says_the_same() {
        let disk = disk(SyncPolicy::Always);
        let long = "x".repeat(1_000);
        for round in 0..3_000 {
            disk.commit(vec![put("a", &long), put("b", &round.to_string())]).unwrap();
        }
        assert!(disk.state.lock().log.len() < 2 * REWRITE_BYTES);
        disk.open().unwrap();
        assert_eq!(held(&disk), [format!("a={long}"), "b=2999".to_string()]);
    }
}
