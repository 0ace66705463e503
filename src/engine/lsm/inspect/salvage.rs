//! Replaces damaged tables by what is left of them.
//!
//! ```text
//!   damaged table   a b c [ ? ? ? ] m n          replacement   a b c  e✝  m n
//!   older tables      b     e  g      n     ─►   older tables    b    e g   n
//! ```
//!
//! A lost entry may have overwritten or removed an older one, which must not return. So the
//! replacement has a tombstone for each older key in a hole, unless the Bloom filter shows that the
//! table never had that key, like `g` above. A lost large value becomes a tombstone, too.
//!
//! # Invariants
//!
//! * Afterwards each key has its newest value or none. A key that a get could read keeps its value,
//!   unless the filter is damaged too or allows that key by chance.
//! * A replacement has the level, the run and the sequence numbers of its table.
//! * All replacements take effect at once, with a new manifest. Until then they are orphans.

mod values;

use crate::disk::Folder;
use crate::entry::{Cursor, Item, Kind as EntryKind};
use crate::lsm::files::{self, Kind};
use crate::lsm::manifest::{self, Contents, Manifest, Place};
use crate::lsm::recovery;
use crate::lsm::version::{Blobs, LevelTable, Version};
use crate::table::{
    self, Format, MergeCursor, Origin, Properties, Remnant, Table, TableBuilder, TableCursor, Wreck,
};
use bytes::Bytes;
use quorate_storage::{EngineError, bounds};
use std::cmp::Reverse;
use std::io::ErrorKind;
use std::ops::Bound;
use std::sync::Arc;
pub(super) use values::{Value, Values};

const TOMBSTONE: Item<'static> = Item { kind: EntryKind::Tombstone, expires_s: 0, value: &[] };

/// What a salvage does to one damaged table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SalvagedTable {
    pub name: String,
    /// The new name of its file. None: the file is missing.
    pub set_aside: Option<String>,
    pub kept_entries: u64,
    /// None: their number is not known.
    pub lost_entries: Option<u64>,
    /// The ranges of keys in which entries are lost.
    pub lost_keys: Vec<(Bound<Bytes>, Bound<Bytes>)>,
    /// The values in older tables that lost entries may have replaced. They are removed.
    pub hidden_entries: u64,
}

/// Replacements for all damaged tables of a locked folder. They are written, but not in effect.
pub struct TableSalvage<'a> {
    folder: &'a Folder,
    /// The number of the present manifest, and that of the next one.
    manifests: (u64, u64),
    contents: Contents,
    tables: Vec<SalvagedTable>,
}

/// Replaces the file [`UNFINISHED_SALVAGE`](crate::UNFINISHED_SALVAGE), durably. Until it is
/// removed, only a salvage opens the engine.
///
/// # Errors
/// If it cannot be written.
pub fn note_salvage(engine: &std::path::Path, note: &[u8]) -> Result<(), EngineError> {
    crate::disk::Folder::from(engine).replace(crate::lsm::UNFINISHED_SALVAGE, note)
}

impl TableSalvage<'_> {
    /// Empty: no table is damaged.
    pub fn tables(&self) -> &[SalvagedTable] {
        &self.tables
    }

    /// Puts the replacements into effect, and sets the damaged files aside.
    ///
    /// # Errors
    /// On an I/O error. Then all of them are in effect, or none.
    pub fn commit(self) -> Result<Vec<SalvagedTable>, EngineError> {
        if !self.tables.is_empty() {
            Manifest::create(self.folder, self.manifests.1, self.contents)?;
            for SalvagedTable { name, set_aside, .. } in &self.tables {
                set_aside.iter().try_for_each(|aside| self.folder.rename(name, aside))?;
            }
            self.folder.remove(&files::manifest(self.manifests.0));
            self.folder.sync()?;
        }
        Ok(self.tables)
    }
}

enum Condition {
    Sound(Box<Table>),
    Damaged(Box<Wreck>),
    Missing,
}

impl Condition {
    fn of(folder: &Folder, id: u64, values: &mut Values) -> Result<Condition, EngineError> {
        let name = files::table(id);
        if let Ok(table) = Table::open(folder, &name, id, false) {
            let mut has_values = true;
            let verified = table::verify(&table, |_, item| {
                has_values &= matches!(values.of(folder, item)?, Value::Intact);
                Ok(())
            });
            if verified.is_ok() && has_values {
                return Ok(Condition::Sound(Box::new(table)));
            }
        }
        match Wreck::open(folder, &name, id) {
            Err(EngineError::Io { source, .. }) if source.kind() == ErrorKind::NotFound => {
                Ok(Condition::Missing)
            }
            wreck => Ok(Condition::Damaged(Box::new(wreck?))),
        }
    }

    fn properties(&self) -> Option<&Properties> {
        match self {
            Condition::Sound(table) => Some(table.properties()),
            Condition::Damaged(wreck) => wreck.properties.as_ref(),
            Condition::Missing => None,
        }
    }
}

pub fn prepare<'a>(
    folder: &'a Folder,
    files: &[(String, Kind)],
) -> Result<TableSalvage<'a>, EngineError> {
    let (number, mut contents) = manifest::load(folder)?.unwrap_or_default();
    let (mut last_file, mut last_manifest) = (0, number);
    for kind in files.iter().map(|it| it.1).chain(contents.tables.keys().map(|id| Kind::Table(*id)))
    {
        match kind {
            Kind::Table(id) | Kind::Spare(id) | Kind::Blob(id) => last_file = last_file.max(id),
            Kind::Manifest(number) => last_manifest = last_manifest.max(number),
            _ => {}
        }
    }
    let (mut values, mut older, mut tables) = (Values::default(), Vec::new(), Vec::new());
    for (id, place, condition) in oldest_first(folder, &contents, &mut values)? {
        let name = files::table(id);
        contents.tables.remove(&id);
        let table = match condition {
            Condition::Sound(table) => Some(*table),
            Condition::Missing => {
                let lost_keys = vec![(Bound::Unbounded, Bound::Unbounded)];
                tables.push(SalvagedTable { name, lost_keys, ..SalvagedTable::default() });
                None
            }
            Condition::Damaged(wreck) => {
                last_file += 1;
                let (table, report) = replace(folder, last_file, &wreck, &older, &mut values)?;
                let set_aside = Some(files::damaged(id));
                tables.push(SalvagedTable { name, set_aside, ..report });
                table
            }
        };
        if let Some(table) = table {
            contents.tables.insert(table.id(), place);
            older.push(LevelTable { level: place.level, run: place.run, table: Arc::new(table) });
        }
    }
    Version::new(older, Blobs::default()).map_err(|id| recovery::overlapping(folder, id))?;
    Ok(TableSalvage { folder, manifests: (number, last_manifest + 1), contents, tables })
}

/// Checks all tables. Of two that overlap, the older one comes first.
fn oldest_first(
    folder: &Folder,
    contents: &Contents,
    values: &mut Values,
) -> Result<Vec<(u64, Place, Condition)>, EngineError> {
    let mut all = Vec::new();
    for (id, place) in &contents.tables {
        let condition = Condition::of(folder, *id, values)?;
        let may_be_older = |other: &Place| other.level >= place.level && other != place;
        if condition.properties().is_none() && contents.tables.values().any(may_be_older) {
            let what = "its key range and its age are lost, so any value in the other tables may \
                        be outdated";
            return Err(EngineError::refused(&folder.path_of(&files::table(*id)), what));
        }
        all.push((*id, *place, condition));
    }
    all.sort_by_key(|(id, place, condition)| {
        (Reverse(place.level), condition.properties().map(|it| it.origin.max_sequence), *id)
    });
    Ok(all)
}

/// Writes table `id`, unless it would be empty.
fn replace(
    folder: &Folder,
    id: u64,
    wreck: &Wreck,
    older: &[LevelTable],
    values: &mut Values,
) -> Result<(Option<Table>, SalvagedTable), EngineError> {
    let (name, properties) = (files::table(id), wreck.properties.as_ref());
    let mut new = Replacement {
        wreck,
        // Without properties it is in the oldest run.
        older: if properties.is_some() { older } else { &[] },
        builder: TableBuilder::create(folder, &name, id, Format::default())?,
        report: SalvagedTable::default(),
        hole_from: properties.map_or(Bound::Unbounded, |it| Bound::Included(it.first_key.clone())),
        is_in_hole: false,
    };
    wreck.read(|remnant| match remnant {
        Remnant::Entry(key, item) => new.add(key, item, values.of(folder, item)?),
        Remnant::Hole => {
            new.is_in_hole = true;
            Ok(())
        }
    })?;
    new.end_hole(properties.map_or(Bound::Unbounded, |it| Bound::Included(&it.last_key[..])))?;
    let Replacement { builder, mut report, .. } = new;
    report.lost_entries = match properties {
        _ if report.lost_keys.is_empty() => Some(0),
        known => known.map(|it| it.entries.saturating_sub(report.kept_entries)),
    };
    if builder.entries() == 0 {
        return Ok((None, report));
    }
    // Strategies that drop old tables must not take it for an ancient one.
    let now_s = std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
    let oldest = Origin { min_written_s: now_s, max_written_s: now_s, ..Origin::default() };
    builder.finish(&properties.map_or(oldest, |it| it.origin))?;
    Ok((Some(Table::open(folder, &name, id, false)?), report))
}

struct Replacement<'a> {
    wreck: &'a Wreck,
    older: &'a [LevelTable],
    builder: TableBuilder,
    report: SalvagedTable,
    /// Where a hole would begin.
    hole_from: Bound<Bytes>,
    is_in_hole: bool,
}

impl Replacement<'_> {
    fn add(&mut self, key: &[u8], item: Item<'_>, value: Value) -> Result<(), EngineError> {
        self.end_hole(Bound::Excluded(key))?;
        let owned = Bytes::copy_from_slice(key);
        self.hole_from = Bound::Excluded(owned.clone());
        self.report.kept_entries += u64::from(!matches!(value, Value::Lost));
        match value {
            Value::Intact => self.builder.add(key, item),
            Value::Rescued(value) => {
                self.builder.add(key, Item { kind: EntryKind::Value, value: &value, ..item })
            }
            Value::Lost => {
                let only = Bound::Included(owned);
                self.report.lost_keys.push((only.clone(), only));
                self.builder.add(key, TOMBSTONE)
            }
        }
    }

    /// Hides the older values in the hole, if there is one.
    fn end_hole(&mut self, to: Bound<&[u8]>) -> Result<(), EngineError> {
        let from = self.hole_from.as_ref().map(|it| &it[..]);
        if !std::mem::take(&mut self.is_in_hole) || bounds::is_empty(from, to).unwrap_or(true) {
            return Ok(());
        }
        self.report.lost_keys.push((self.hole_from.clone(), to.map(Bytes::copy_from_slice)));
        let start = bounds::start(from);
        let overlapping = self.older.iter().filter(|it| {
            it.table.last_key() >= start && !bounds::is_behind(to, it.table.first_key())
        });
        let cursors = overlapping.map(|it| TableCursor::bulk(Arc::clone(&it.table), it.level));
        let mut older = MergeCursor::new(cursors.collect());
        older.seek(start)?;
        while older.is_valid() && !bounds::is_behind(to, older.key()) {
            let key = older.key();
            let is_value = older.item().kind != EntryKind::Tombstone;
            if is_value && from != Bound::Excluded(key) && self.wreck.may_have_had(key) {
                self.builder.add(key, TOMBSTONE)?;
                self.report.hidden_entries += 1;
            }
            older.next()?;
        }
        Ok(())
    }
}
