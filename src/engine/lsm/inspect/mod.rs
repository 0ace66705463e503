//! Inspects the folder of an engine that is not open. Shows its files and entries, and checks them
//! for damage.
//!
//! ```text
//!   Inspection::open ─► lock ─┬─ stats    manifest, the properties of each table, the log replayed
//!                             ├─ verify   the same, and every block, filter, pointer and value
//!                             └─ entries  what a scan would find; or all that one file holds
//! ```
//!
//! # Invariants
//!
//! * Only a salvage changes the folder. If it has a lock file, it is locked, so no engine
//!   can open it at the same time.
//! * `stats` and `verify` do not stop at damage. They list each damage with the file and the
//!   offset, and check the rest. They also list what could not be checked.
//!
//! # Caveats
//!
//! * A folder without a lock file, such as a new snapshot, is not locked. If an engine opens it at
//!   the same time, files may seem to be missing.
//! * If the log has a hole, the part after the hole is not read.
//! * `entries` stops at the first damaged block. To see later entries, begin at a later key.

mod entries;
mod remnants;
mod salvage;
mod survey;

pub use entries::{Content, Entries, Entry};
pub use salvage::{SalvagedTable, TableSalvage, note_salvage};
pub use survey::{
    BlobFacts, FileFacts, LevelAndRun, LogFacts, ManifestFacts, SegmentFacts, Survey, TableFacts,
};

use super::files::{self, Kind};
use super::manifest;
use crate::disk::{Disk, Folder, Mode, Real};
use crate::owner::other;
use quorate_storage::EngineError;
use std::any::Any;
use std::ops::Bound;
use std::path::Path;
use std::sync::Arc;

/// How many file names an error message shows if a folder belongs to no engine.
const SHOWN_NAMES: usize = 3;

/// The folder of an engine that is not open, with its lock.
pub struct Inspection {
    folder: Folder,
    files: Vec<(String, Kind)>,
    /// The lock of the folder.
    _owner: Option<Box<dyn Any + Send + Sync>>,
}

impl Inspection {
    /// Locks the folder.
    ///
    /// # Errors
    /// If the folder is missing or in use, or if it does not belong to an LSM engine.
    pub fn open(dir: &Path) -> Result<Self, EngineError> {
        Self::open_on(Arc::new(Real), dir)
    }

    /// Like `open`, but on another disk.
    pub fn open_on(disk: Arc<dyn Disk>, dir: &Path) -> Result<Self, EngineError> {
        let folder = Folder::new(disk, dir);
        let files = files::list(&folder)?;
        check_ours(&folder, &files)?;
        let has_lock = files.iter().any(|(_, kind)| *kind == Kind::Lock);
        let owner = if has_lock { Some(folder.acquire(files::LOCK)?) } else { None };
        // The files must be listed after the folder was locked. An engine may have changed them
        // before.
        let files = files::list(&folder)?;
        Ok(Inspection { folder, files, _owner: owner })
    }

    /// Copies the engine to a folder that is empty or not there yet, and changes nothing here.
    /// Tables are never changed, so on the same disk they are hard links.
    ///
    /// # Errors
    /// The folder is not empty; an I/O error. Then no engine opens the part that was copied.
    pub fn copy_to(&self, dir: &Path) -> Result<(), EngineError> {
        let target = self.folder.sibling(dir);
        target.create()?;
        if let Some(name) = target.list()?.first() {
            let what =
                format!("the destination must be empty; found `{name}`. Choose another folder");
            return Err(EngineError::refused(dir, what));
        }
        // Until the end it names no manifest, so that a part does not pass for a new store.
        target.replace(files::CURRENT, &[])?;
        let bytes = |name: &str| self.folder.open(name, Mode::Read)?.read_all();
        // A salvage finds a manifest without CURRENT, so that comes last.
        let is_manifest = |it: &&(String, Kind)| matches!(it.1, Kind::Manifest(_));
        let (manifests, others): (Vec<_>, Vec<_>) = self.files.iter().partition(is_manifest);
        for (name, kind) in others.into_iter().chain(manifests) {
            match kind {
                Kind::Table(_) | Kind::Blob(_) => self.folder.link(name, &target)?,
                Kind::Log if !name.ends_with(".wal") => {}
                Kind::Log | Kind::Manifest(_) => target.replace(name, &bytes(name)?)?,
                _ => {}
            }
        }
        target.sync()?;
        target.replace(files::CURRENT, &bytes(files::CURRENT)?)
    }

    /// Reads the manifest, the properties of the SSTables, and the log. Does not read blocks.
    pub fn stats(&self) -> Survey {
        survey::take(&self.folder, &self.files, survey::Depth::Properties)
    }

    /// Reads all files completely, and lists all damage.
    pub fn verify(&self) -> Survey {
        survey::take(&self.folder, &self.files, survey::Depth::Everything)
    }

    /// Reads all tables, and writes a replacement for each damaged one. The log is left alone: see
    /// [`Lsm::salvage`](crate::Lsm::salvage).
    ///
    /// # Errors
    /// `Refused` if a table is of another format, or so damaged that older values could return; a
    /// damaged manifest; an I/O error. The data is unchanged then.
    pub fn salvage_tables(&self) -> Result<TableSalvage<'_>, EngineError> {
        salvage::prepare(&self.folder, &self.files)
    }

    /// What a scan between the bounds would find: live entries in the order of their keys, from the
    /// log and the tables. The changes that no table holds are in memory meanwhile.
    ///
    /// # Errors
    /// The bounds begin behind their end; a damage of the manifest, of a table's properties, of the
    /// log, or of the first block. Another damaged block ends the iteration with its error.
    pub fn entries(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
    ) -> Result<Entries<'static>, EngineError> {
        entries::live(&self.folder, from, to)
    }

    /// See [`crate::bulk::read`].
    pub(crate) fn changes(&self, visit: &mut crate::bulk::Visit<'_>) -> Result<(), EngineError> {
        entries::changes(&self.folder, visit)
    }

    /// Visits all that is readable, for [`crate::bulk::read`] after it has found damage. Outdated
    /// and removed values may be among it.
    ///
    /// # Errors
    /// Those of `visit`, and if a file cannot be opened.
    pub fn remnants(&self, visit: &mut crate::bulk::Visit<'_>) -> Result<(), EngineError> {
        remnants::visit(&self.folder, &self.files, visit)
    }

    /// Writes a `CURRENT` that is missing or damaged again, and returns whether it did. A manifest
    /// is complete before `CURRENT` names it, and the one before it gets no further edit. So the
    /// newest one is right if it is sound.
    ///
    /// # Errors
    /// If the folder cannot be read or written.
    pub fn repair_current(&self) -> Result<bool, EngineError> {
        let folder = &self.folder;
        if folder.read(files::CURRENT)?.is_some_and(|it| manifest::parse_current(&it).is_some()) {
            return Ok(false);
        }
        let numbers = self.files.iter().filter_map(|(_, kind)| match kind {
            Kind::Manifest(number) => Some(*number),
            _ => None,
        });
        let Some(number) = numbers.max() else { return Ok(false) };
        let name = files::manifest(number);
        let bytes = folder.open(&name, Mode::Read)?.read_all()?;
        if manifest::read(&folder.path_of(&name), number, &bytes).is_err() {
            return Ok(false);
        }
        folder.replace(files::CURRENT, &manifest::current_line(number)).map(|()| true)
    }

    /// All that one table (`*.table`) holds in the order of its keys, or one segment of the log
    /// (`*.wal`) in the order of its changes: tombstones and pointers, too.
    pub fn entries_of_file(
        &self,
        name: &str,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
    ) -> Result<Entries<'static>, EngineError> {
        entries::of_file(&self.folder, name, from, to)
    }
}

/// Fails if the folder is empty, or belongs to another engine or program.
fn check_ours(folder: &Folder, files: &[(String, Kind)]) -> Result<(), EngineError> {
    let is_ours = |kind: &Kind| {
        matches!(kind, Kind::Table(_) | Kind::Blob(_) | Kind::Manifest(_) | Kind::Log)
    };
    if files.iter().any(|(_, kind)| is_ours(kind)) {
        return Ok(());
    }
    // Other programs have a CURRENT, too.
    let current = folder.read(files::CURRENT).ok().flatten();
    if current.is_some_and(|line| manifest::parse_current(&line).is_some()) {
        return Ok(());
    }
    let has = |mark: &str| files.iter().any(|(name, _)| name == mark);
    if let Some((engine, file)) = other("lsm", has) {
        let what = format!(
            "it holds {file} of the engine `{engine}`; only folders of `lsm` can be inspected, \
             copied or repaired. `quorate export --from` reads those of every engine"
        );
        return Err(EngineError::refused(folder.path(), what));
    }
    let names: Vec<_> =
        files.iter().take(SHOWN_NAMES).map(|(name, _)| format!("`{name}`")).collect();
    let more = match files.len().saturating_sub(SHOWN_NAMES) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let found = if names.is_empty() { "an empty folder".to_string() } else { names.join(", ") };
    Err(EngineError::refused(folder.path(), format!("no engine here: found {found}{more}")))
}
