//! The work on the records of a streamed range that another thread does for the node.
//!
//! ```text
//!   receiver   Survey: hashes of what it has ──AskBlock──► source   Pack: the other records
//!              Load: several blocks at once  ◄──Block─────
//!                ├► keys that it lacks ─► their notes ─► one table, past the log and the memtable
//!                └► the others ─► back to the node, which merges them one by one
//! ```
//!
//! A job owns all that it needs, apart from the engine. `streaming/` decides what is asked and when
//! it is loaded, and `replica/holds.rs` keeps other writes away from a load.

mod format;
mod load;
mod read;
mod stored;

pub(crate) use format::Packed;
pub(crate) use load::{Load, Loaded, Rules, Unmerged};
pub(crate) use read::{Pack, Read, Survey, known_hash};
pub(crate) use stored::Recent;

use quorate_storage::{Engine, EngineError};

/// How much a shell lets the node do at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BlockSizes {
    /// The largest block, apart from its last record.
    pub block_bytes: usize,
    /// So much is loaded together.
    pub table_bytes: usize,
    /// How many loads may run. 0: the node reads record by record, but still serves blocks.
    pub loaders: usize,
}

impl BlockSizes {
    /// A block holds up the other messages on its link for about a millisecond.
    pub const USUAL: BlockSizes =
        BlockSizes { block_bytes: 1 << 20, table_bytes: 16 << 20, loaders: 2 };
}

/// Work for a thread that may wait for the disk.
pub struct BlockJob(pub(crate) Box<Work>);

pub(crate) enum Work {
    Survey(Survey),
    Pack(Pack),
    Load(Load),
}

/// The result of a [`BlockJob`].
pub struct BlockResult(pub(crate) Box<Outcome>);

pub(crate) enum Outcome {
    Surveyed(Read),
    Packed(Read),
    Loaded(Loaded),
}

impl From<Work> for BlockJob {
    fn from(work: Work) -> BlockJob {
        BlockJob(work.into())
    }
}

impl BlockJob {
    /// Whether it writes. The others only read.
    pub fn is_load(&self) -> bool {
        matches!(*self.0, Work::Load(_))
    }

    /// `report` gets the errors of reads.
    pub fn run(self, engine: &dyn Engine, report: &dyn Fn(EngineError)) -> BlockResult {
        BlockResult(Box::new(match *self.0 {
            Work::Survey(it) => Outcome::Surveyed(it.run(engine, report)),
            Work::Pack(it) => Outcome::Packed(it.run(engine, report)),
            Work::Load(it) => Outcome::Loaded(it.run(engine, report)),
        }))
    }
}

impl std::fmt::Debug for BlockJob {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        out.write_str(if self.is_load() { "a load of blocks" } else { "a read for a block" })
    }
}

impl std::fmt::Debug for BlockResult {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        out.write_str("the result of a job on blocks")
    }
}
