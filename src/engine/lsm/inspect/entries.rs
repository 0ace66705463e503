//! Reads the entries of a folder, or of one of its files.

use crate::bulk::Visit;
use crate::disk::Folder;
use crate::entry::{Cursor, Item, Kind as EntryKind};
use crate::lsm::blob::Pointer;
use crate::lsm::files::{self, Kind};
use crate::lsm::manifest::{self, Contents};
use crate::lsm::recovery;
use crate::lsm::version::Blobs;
use crate::memtable::Memtable;
use crate::table::{MergeCursor, RunCursor, Table, TableCursor};
use crate::wal::{self, Salvage};
use bytes::Bytes;
use quorate_storage::EngineError;
use quorate_storage::bounds;
use std::ops::Bound;
use std::sync::Arc;

/// An entry: a key and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub key: Bytes,
    pub content: Content,
    /// When the entry expires, in seconds since 1970. 0: never.
    pub expires_s: u64,
    /// The sequence number of the change. None if the file does not have it.
    pub sequence: Option<u64>,
}

/// The value of an entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    Tombstone,
    Value(Bytes),
    /// The value is in another file, which was not read.
    Elsewhere {
        file: String,
        offset: u64,
        bytes: u32,
    },
}

/// The entries in order. The iterator ends after an error.
pub type Entries<'a> = Box<dyn Iterator<Item = Result<Entry, EngineError>> + 'a>;

type Bounds<'a> = (Bound<&'a [u8]>, Bound<&'a [u8]>);

pub fn live(
    folder: &Folder,
    from: Bound<&[u8]>,
    to: Bound<&[u8]>,
) -> Result<Entries<'static>, EngineError> {
    if bounds::is_empty(from, to)? {
        return Ok(Box::new(std::iter::empty()));
    }
    let contents = contents(folder)?;
    merged(folder, &contents, unflushed(folder, &contents)?, (from, to))
}

/// Visits the live entries of the tables, and then the changes in the log.
pub fn changes(folder: &Folder, visit: &mut Visit<'_>) -> Result<(), EngineError> {
    let (contents, empty) = (contents(folder)?, Arc::<Memtable>::default());
    empty.mark_immutable(0);
    for entry in merged(folder, &contents, empty, (Bound::Unbounded, Bound::Unbounded))? {
        if let Entry { key, content: Content::Value(value), .. } = entry?
            && visit(&key, Some(&value))?.is_break()
        {
            return Ok(());
        }
    }
    let mut is_stopped = false;
    let replayed = wal::replay(folder, contents.flushed_sequence, Salvage::No, |_, key, item| {
        let value = (item.kind != EntryKind::Tombstone).then_some(item.value);
        is_stopped = visit(key, value)?.is_break();
        // Only an error ends a replay early.
        if is_stopped { Err(EngineError::refused(folder.path(), "stopped")) } else { Ok(()) }
    });
    if is_stopped { Ok(()) } else { replayed.map(drop) }
}

fn contents(folder: &Folder) -> Result<Contents, EngineError> {
    match manifest::load(folder)? {
        Some((_, contents)) => Ok(contents),
        None => recovery::fresh(folder, &files::list(folder)?),
    }
}

fn merged(
    folder: &Folder,
    contents: &Contents,
    memtable: Arc<Memtable>,
    (from, to): Bounds<'_>,
) -> Result<Entries<'static>, EngineError> {
    let version = recovery::open_tables(folder, contents, false)?;
    let mut sources: Vec<Box<dyn Cursor>> = vec![Box::new(memtable.cursor(0))];
    for (level, run) in version.runs() {
        sources.push(Box::new(RunCursor::for_compaction(Arc::clone(&run.tables), level + 1)));
    }
    let cursor = MergeCursor::new(sources);
    Ok(Box::new(Walk::start(folder, cursor, (from, to), Some(version.blobs.clone()))?))
}

/// Reads the changes that are only in the log.
fn unflushed(folder: &Folder, contents: &Contents) -> Result<Arc<Memtable>, EngineError> {
    let memtable = Arc::<Memtable>::default();
    let flushed_sequence = contents.flushed_sequence;
    let replayed = wal::replay(folder, flushed_sequence, Salvage::No, |sequence, key, item| {
        memtable.pin().apply(std::iter::once((sequence, key, item)));
        Ok(())
    })?;
    memtable.mark_immutable(replayed.last_sequence);
    Ok(memtable)
}

pub fn of_file(
    folder: &Folder,
    name: &str,
    from: Bound<&[u8]>,
    to: Bound<&[u8]>,
) -> Result<Entries<'static>, EngineError> {
    let is_empty = bounds::is_empty(from, to)?;
    match files::kind(name) {
        _ if is_empty => Ok(Box::new(std::iter::empty())),
        Kind::Table(id) => {
            let table = Arc::new(Table::open(folder, name, id, false)?);
            Ok(Box::new(Walk::start(folder, TableCursor::bulk(table, 0), (from, to), None)?))
        }
        Kind::Log => of_segment(folder, name, (from, to)),
        _ => Err(no_entries(folder, name)),
    }
}

fn no_entries(folder: &Folder, name: &str) -> EngineError {
    let what = "holds no entries; allowed: a table (*.table) or a segment of the log (*.wal)";
    EngineError::refused(&folder.path_of(name), what)
}

fn of_segment(
    folder: &Folder,
    name: &str,
    bounds: Bounds<'_>,
) -> Result<Entries<'static>, EngineError> {
    let number = name.strip_suffix(".wal").and_then(|number| number.parse().ok());
    let number = number.ok_or_else(|| no_entries(folder, name))?;
    let mut found = Vec::new();
    wal::read_segment(folder, number, |sequence, key, item| {
        if std::ops::RangeBounds::<[u8]>::contains(&bounds, key) {
            let value = Bytes::copy_from_slice(item.value);
            found.push(
                entry(key, item, value, Some(sequence)).ok_or_else(|| malformed(folder, key)),
            );
        }
        true
    })?;
    Ok(Box::new(found.into_iter()))
}

/// Creates an entry. Returns None if it has an invalid pointer.
fn entry(key: &[u8], item: Item<'_>, value: Bytes, sequence: Option<u64>) -> Option<Entry> {
    let content = match item.kind {
        EntryKind::Tombstone => Content::Tombstone,
        EntryKind::Value => Content::Value(value),
        EntryKind::Pointer => {
            let Pointer { file, offset, bytes, .. } = Pointer::decode(&value)?;
            Content::Elsewhere { file: files::blob(file), offset, bytes }
        }
    };
    let key = Bytes::copy_from_slice(key);
    Some(Entry { key, content, expires_s: item.expires_s, sequence })
}

pub fn malformed(folder: &Folder, key: &[u8]) -> EngineError {
    let what = format!("a malformed pointer as the value of key \"{}\"", key.escape_ascii());
    EngineError::refused(folder.path(), what)
}

/// An iterator over the entries of a cursor, up to a bound.
struct Walk<C> {
    folder: Folder,
    cursor: C,
    to: Bound<Vec<u8>>,
    /// If set, large values are read from these files, and tombstones are left out.
    values: Option<Blobs>,
    /// Whether the current entry of the cursor was already returned.
    is_behind: bool,
    is_done: bool,
}

impl<C: Cursor> Walk<C> {
    fn start(
        folder: &Folder,
        mut cursor: C,
        (from, to): Bounds<'_>,
        values: Option<Blobs>,
    ) -> Result<Self, EngineError> {
        let start = bounds::start(from);
        cursor.seek(start)?;
        let is_behind =
            from == Bound::Excluded(start) && cursor.is_valid() && cursor.key() == start;
        let (folder, to) = (folder.clone(), to.map(<[u8]>::to_vec));
        Ok(Walk { folder, cursor, to, values, is_behind, is_done: false })
    }

    fn step(&mut self) -> Result<Option<Entry>, EngineError> {
        loop {
            if std::mem::replace(&mut self.is_behind, true) {
                self.cursor.next()?;
            }
            if !self.cursor.is_valid() {
                return Ok(None);
            }
            let key = self.cursor.key();
            if bounds::is_behind(self.to.as_ref().map(Vec::as_slice), key) {
                return Ok(None);
            }
            let found = self.here()?;
            if self.values.is_none() || found.content != Content::Tombstone {
                return Ok(Some(found));
            }
        }
    }

    fn here(&self) -> Result<Entry, EngineError> {
        let (key, mut item) = (self.cursor.key(), self.cursor.item());
        let mut value = Bytes::copy_from_slice(item.value);
        let malformed = || malformed(&self.folder, key);
        if let (EntryKind::Pointer, Some(blobs)) = (item.kind, &self.values) {
            let pointer = Pointer::decode(&value).ok_or_else(malformed)?;
            value = blobs.read(&self.folder, &pointer)?;
            item.kind = EntryKind::Value;
        }
        entry(key, item, value, None).ok_or_else(malformed)
    }
}

impl<C: Cursor> Iterator for Walk<C> {
    type Item = Result<Entry, EngineError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.is_done {
            return None;
        }
        let step = self.step();
        self.is_done = !matches!(step, Ok(Some(_)));
        step.transpose()
    }
}
