//! Merges data files in the background, and writes hint files.
//!
//! A merge copies the live entries of an old file to the active file, and then deletes the old
//! file. An entry is live if the index points to it. A tombstone is copied, too, if there is an
//! older file, because that file may have an older value of the key. An expired value becomes a
//! tombstone. If too much of all files together is dead, the oldest is merged, however live it is.
//!
//! A merge does not fill the disk. It begins only if the live entries fit, and stops if commits
//! have taken that space. It is tried again when the next file is closed, or when entries of a
//! quarter of its size have died.

use super::file::{CHUNK_BYTES, DataFile, Entry, Location, Reader, data_name};
use super::hint;
use super::manifest::Sealed;
use super::store::Store;
use crate::entry::Kind;
use crate::threads::{self, Shared, Work};
use crate::wal::Change;
use crate::{EngineError, Write};
use bytes::Bytes;
use quorate_config::SyncPolicy;
use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::thread::JoinHandle;

/// If there are more small files than this, one is merged even if all of its entries are live.
const SMALL_FILES: usize = 4;

/// On a nearly full disk no writes come that would make more of a file dead.
const SHORT_DEAD_PERCENT: u64 = 10;

/// Starts the background threads. They end when the engine closes or fails.
pub(crate) fn start_threads(store: &Arc<Store>) -> Result<Vec<JoinHandle<()>>, EngineError> {
    let mut work: Vec<(&str, Work<Store>)> = vec![("hash-merge", |store| {
        while store.wait(None) {
            store.maintain()?;
        }
        Ok(())
    })];
    if store.options.sync == SyncPolicy::Interval {
        work.push(("hash-sync", |store| {
            while store.wait(Some(store.options.sync_interval)) {
                store.lag.during(|| store.sync())?;
            }
            Ok(())
        }));
    }
    threads::start(store, store.folder.path(), &work)
}

/// An entry to copy, with its old position. It is copied only if the index still has this position.
type Kept = (Write, Option<Location>);

impl Store {
    /// Writes hint files and merges until there is nothing left to do.
    pub fn maintain(&self) -> Result<(), EngineError> {
        let mut signals = self.signals.lock();
        if !std::mem::take(&mut signals.is_due) {
            return Ok(());
        }
        signals.is_merging = true;
        drop(signals);
        let mut done = Ok(true);
        while matches!(done, Ok(true)) && !self.must_stop(&self.signals.lock()) {
            done = self.write_hint().and_then(|wrote| Ok(wrote || self.merge()?));
        }
        self.signal(|signals| signals.is_merging = false);
        done.map(drop).inspect_err(|error| self.fail(error.to_string()))
    }

    /// Writes one missing hint file. Returns false if none is missing.
    fn write_hint(&self) -> Result<bool, EngineError> {
        let sealed = self.manifest.lock().sealed.clone();
        let keydir = self.keydir.read();
        let missing = sealed.iter().find_map(|sealed| {
            let file = keydir.file(sealed.number)?;
            (!file.has_hint && !file.is_damaged).then(|| (*sealed, Arc::clone(&file.file)))
        });
        drop(keydir);
        let Some((sealed, file)) = missing else { return Ok(false) };
        let written = hint::write(&self.folder, self.options.store, &file, sealed.bytes);
        let has_hint = self.skip_if_damaged(&file, written)?;
        self.keydir.write().update_file(sealed.number, |file| file.has_hint = has_hint);
        Ok(true)
    }

    /// Marks a file as damaged if the error says so. Returns false in this case.
    fn skip_if_damaged(
        &self,
        file: &DataFile,
        result: Result<(), EngineError>,
    ) -> Result<bool, EngineError> {
        match result {
            Err(error @ EngineError::Corrupt { .. }) => {
                tracing::error!(%error, "this file will not be merged");
                self.keydir.write().update_file(file.number, |file| file.is_damaged = true);
                Ok(false)
            }
            result => result.map(|()| true),
        }
    }

    /// Merges one file. Returns false if there is none to merge.
    fn merge(&self) -> Result<bool, EngineError> {
        let (space, dir) = (&self.options.space, self.folder.path());
        let at_start = (space.bytes)(dir);
        let room = || (space.bytes)(dir).saturating_sub(space.floor(at_start, 0));
        let eager = || space.is_short(at_start).then(|| self.pick(room(), SHORT_DEAD_PERCENT))?;
        let picked = self.pick(room(), self.options.merge_dead_percent).or_else(eager);
        let Some((sealed, file, is_oldest)) = picked else { return Ok(false) };
        let copied = self.copy_live(&file, sealed.bytes, is_oldest, || room() > 0);
        if matches!(copied, Ok(false)) {
            return Ok(false);
        }
        if !self.skip_if_damaged(&file, copied.map(drop))? || self.must_stop(&self.signals.lock()) {
            return Ok(true);
        }
        // The entries that are not copied have been replaced by newer ones. These must be durable
        // before the old file is deleted.
        self.sync()?;
        let update = |files: &mut Vec<Sealed>| files.retain(|file| *file != sealed);
        self.manifest.lock().update(&self.folder, |manifest| update(&mut manifest.sealed))?;
        let has_hint = self.keydir.write().remove_file(file.number).is_some_and(|it| it.has_hint);
        self.folder.remove(&data_name(file.number));
        if has_hint {
            self.folder.remove(&hint::name(file.number));
        }
        self.count(|stats| {
            stats.compactions += 1;
            stats.compaction_read_bytes += u64::from(sealed.bytes);
        });
        Ok(true)
    }

    /// Chooses a file whose live entries fit into `room`. Also returns whether it is the oldest.
    fn pick(&self, room: u64, dead_percent: u64) -> Option<(Sealed, Arc<DataFile>, bool)> {
        let sealed = self.manifest.lock().sealed.clone();
        let merge_below = self.signals.lock().merge_below;
        let is_small = |file: &Sealed| u64::from(file.bytes) < self.options.file_bytes / 4;
        let many_are_small = sealed.iter().filter(|file| is_small(file)).count() > SMALL_FILES;
        let keydir = self.keydir.read();
        let sound = |sealed: &Sealed| keydir.file(sealed.number).filter(|file| !file.is_damaged);
        let due = |position: usize, is_forced: bool| {
            let sealed = sealed.get(position)?;
            let file = sound(sealed)?;
            let tombstone_bytes = if position == 0 { 0 } else { file.tombstone_bytes };
            let bytes = u64::from(sealed.bytes);
            let dead = bytes - file.live_bytes - tombstone_bytes;
            let is_due =
                is_forced || sealed.number < merge_below || dead * 100 >= bytes * dead_percent;
            ((is_due || (many_are_small && is_small(sealed))) && bytes - dead <= room)
                .then(|| (*sealed, Arc::clone(&file.file), position == 0))
        };
        (0..sealed.len()).find_map(|position| due(position, false)).or_else(|| {
            // Tombstones go only with the oldest file, so one that stays alive must make way.
            let sizes = sealed.iter().filter_map(|it| Some((it.bytes, sound(it)?.live_bytes)));
            let (all, live) = sizes.fold((0, 0), |sum, it| (sum.0 + u64::from(it.0), sum.1 + it.1));
            due(0, (all - live) * 100 > all * dead_percent)
        })
    }

    /// Returns false if it has stopped for lack of room.
    fn copy_live(
        &self,
        file: &DataFile,
        end: u32,
        is_oldest: bool,
        has_room: impl Fn() -> bool,
    ) -> Result<bool, EngineError> {
        let expired_s = self.options.expired_s.load(Relaxed);
        let (mut kept, mut kept_bytes, mut removed) = (Vec::new(), 0, HashSet::new());
        let mut reader = Reader::new(file, end);
        while let Some(Entry { location, change, .. }) = reader.next()? {
            let newest = self.keydir.read().location(change.key);
            let key = || Bytes::copy_from_slice(change.key);
            let is_tombstone = change.item.kind == Kind::Tombstone;
            let write = if newest == Some(location) {
                live(&change, expired_s)
            } else if is_tombstone && newest.is_none() && !is_oldest && removed.insert(key()) {
                Write::Remove { key: key() }
            } else {
                continue;
            };
            kept.push((write, newest));
            kept_bytes += location.bytes as usize;
            if kept_bytes > CHUNK_BYTES {
                if !has_room() {
                    return Ok(false);
                }
                self.append_again(&mut kept)?;
                kept_bytes = 0;
            }
        }
        self.append_again(&mut kept).map(|()| true)
    }

    /// Copies entries to the active file, and synchronises it. This is done in small steps, so that
    /// no commit has to wait long.
    fn append_again(&self, kept: &mut Vec<Kept>) -> Result<(), EngineError> {
        let mut active = self.active.lock();
        let keydir = self.keydir.read();
        let is_newest = |(write, newest): Kept| {
            (keydir.location(Change::from(&write).key) == newest).then_some(write)
        };
        let writes: Vec<Write> = kept.drain(..).filter_map(is_newest).collect();
        drop(keydir);
        let bytes = self.append(&mut active, &[&writes], false)?;
        drop(active);
        self.count(|stats| stats.compaction_written_bytes += bytes);
        self.sync()
    }
}

/// Returns the value of an entry, or a tombstone if it has expired.
fn live(change: &Change<'_>, expired_s: u64) -> Write {
    let (key, expires_s) = (Bytes::copy_from_slice(change.key), change.item.expires_s);
    let value = Bytes::copy_from_slice(change.item.value);
    match expires_s {
        0 => Write::Put { key, value },
        _ if expires_s <= expired_s => Write::Remove { key },
        _ => Write::PutUntil { key, value, expires_s },
    }
}
