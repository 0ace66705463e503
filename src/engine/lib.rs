//! The storage engines of a node, behind one trait.
//!
//! ```text
//!   protocol ── effect: load, save ──► server ──► Engine ──► memory   an ordered map
//!                                                   ├──────► lsm      log, memtable, tables
//!                                                   ├──────► btree    copy-on-write pages
//!                                                   └──────► hash     logs, keys in memory
//! ```
//!
//! An engine stores bytes. It does not know versions or replicas: the protocol merges versions
//! before it writes a record. If two commits write the same key, the later one wins.
//!
//! [`open`] takes an [`EngineConfig`]. [`inspect`] and [`bulk`] work on the folder of an engine
//! that is not open. The parts of `lsm` are public for benchmarks and fuzz targets.
//!
//! `peek` never waits for the disk, so the server calls it in the thread of the protocol. `get` and
//! `commit` may wait, so the server calls them in other threads.
//!
//! # Invariants
//!
//! * A batch is written completely or not at all, even if the process crashes.
//! * A read sees every write whose commit has returned. It never sees a write that is less durable
//!   than the `sync` setting requires. So a crash cannot undo a write that a reader has seen.
//! * If a byte on the disk has changed, a read returns an error with the file and the offset, and
//!   not a wrong value. `btree` is an exception.
//! * After a write, a flush or a compaction has failed, the engine is read-only. So it is once the
//!   file that takes its commits has been removed or replaced.
//! * A scan sees the store at one moment. It sees each batch completely or not at all.
//!
//! # Which engine
//!
//! Use `lsm` to store data. The other engines exist to compare them with `lsm`. All of them pass
//! the same tests (`laws.rs`) and the same crash tests (`crash/`).
//!
//! | | `memory` | `lsm` | `btree` | `hash` |
//! |---|---|---|---|---|
//! | synchronised commits survive | nothing | a power failure | a power failure | a power failure |
//! | other commits survive | nothing | a crash of the process | nothing | a crash of the process |
//! | memory per key | all of it | filters, indexes | none | the key, 33 B and more |
//! | disk reads per `get` | none | a block, or few | a page per level | the entry |
//! | written per change | nothing | its bytes once per level | a page per level | its bytes twice |
//! | a flipped bit | | an error | may be read | an error |
//! | expired values | stay | dropped by a compaction | stay | dropped by a merge |
//! | `quorate engine` | | inspects, copies, repairs | refuses | refuses |
//!
//! `commit_with` overrides the `sync` setting for one batch. If a batch is synchronised, all
//! earlier batches are durable, too. An engine refuses to open a folder that another engine has
//! created.
//!
//! # Caveats
//!
//! * There are no transactions, and no consistent view over several reads. The protocol does not
//!   need them, since it changes a record in a single thread.
//! * An engine uses one folder on one disk.
//! * After an error the engine stays read-only until it is opened again, even if the cause was only
//!   a full disk. After a failed fsync it cannot know which data is on the disk.

mod btree;
pub mod bulk;
mod codec;
mod counter;
#[cfg(test)]
mod crash;
pub mod disk;
pub mod entry;
mod failure;
mod group;
mod hash;
mod keys;
#[cfg(test)]
mod laws;
pub mod lock;
mod lsm;
mod memory;
pub mod memtable;
mod owner;
mod sync_lag;
pub mod table;
mod threads;
pub mod wal;

pub use btree::BTree;
pub use hash::HashLog;
pub use lsm::{Background, Lsm, UNFINISHED_SALVAGE, inspect, read_manifest};
pub use memory::Memory;
pub use quorate_config::{
    BtreeConfig, Compression, CompressionByLevel, EngineConfig, HashConfig, LsmConfig, SyncPolicy,
};
pub use quorate_storage::{Engine, EngineError, Peek, Show, Stats, Write};

use quorate_strategies::compaction::Picker;
use std::path::Path;
use std::sync::Arc;

/// Why [`Engine::compact`] gave up.
const NOT_COMPACTED: &str =
    "not compacted: the disk lacks space for the new files, or the engine is closing";

/// Opens the engine that `config` names. The folder is made if it is absent; `memory` leaves it
/// alone. The picker decides the compactions of `lsm`.
pub fn open(
    config: &EngineConfig,
    dir: &Path,
    picker: Box<dyn Picker>,
) -> Result<Arc<dyn Engine>, EngineError> {
    open_on(Arc::new(disk::Real), config, dir, picker)
}

/// Opens the engine in a folder of some disk, which must show the files of the operating system.
pub fn open_on(
    disk: Arc<dyn disk::Disk>,
    config: &EngineConfig,
    dir: &Path,
    picker: Box<dyn Picker>,
) -> Result<Arc<dyn Engine>, EngineError> {
    owner::refuse_others(config, dir)?;
    let folder = || disk::Folder::new(Arc::clone(&disk), dir);
    match config {
        EngineConfig::Memory => Ok(Arc::new(Memory::default())),
        EngineConfig::Lsm(lsm) => {
            let disk = Arc::clone(&disk);
            Ok(Arc::new(Lsm::open_on(disk, dir, lsm, picker, Background::Threads)?))
        }
        EngineConfig::Btree(btree) => Ok(Arc::new(BTree::open(btree, folder())?)),
        EngineConfig::Hash(hash) => Ok(Arc::new(HashLog::open(hash, folder())?)),
    }
}
