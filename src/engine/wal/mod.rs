//! The write-ahead log: a batch is durable here before its commit is acknowledged.
//!
//! ```text
//!   000000000007.wal     [header 7][record][record][record]…old…   sealed, until tables hold it
//!   000000000008.wal     [header 8][record][record]old records…    active: its end is not marked
//!   000000000009.wal     [header 9]…old records, or zeros………………   next: has its header and name
//!   000000000008.active  empty: shows that segment 8 must exist
//!   000000000004.spare   …old records…………………………………………………………   to be recycled
//!
//!                 header, sync, rename,                    switch           switch
//!     ┌─► spare ──── sync folder ──────► next ─────────────► active ─────────► sealed ──┐
//!     │     ▲                                                                           │
//!   zeros   └────────── rename, sync folder ◄── retire: the tables hold all of it ◄─────┘
//! ```
//!
//! # Why segments are recycled
//!
//! If a file grows, an `fdatasync` also has to write metadata, which is slow. So each new segment
//! is first filled with zeros up to its full length. After its use it is not deleted, but used
//! again for a later segment.
//!
//! A recycled segment still has old records after the new ones. They cannot be mistaken for new
//! records: the checksum of a record includes the id of the log, the number of the segment and the
//! offset, and no number is used twice.
//!
//! Each write is filled up with zeros to the end of its page. Otherwise the operating system would
//! have to read the rest of the page first.
//!
//! # Why appends need not wait
//!
//! The next segment is prepared in the background, so a commit can switch to it at once. The full
//! segment is then synchronised by the next `sync`, or by [`maintain`] in the background. A commit
//! has to wait only if the disk is a whole segment behind.
//!
//! If the next segment is not ready in time, the commit creates one that is not filled with zeros.
//! Then zeros are written in steps, a little ahead of the records. The first segment of a new
//! folder is created in this way, too.
//!
//! # Invariants
//!
//! * The sequence numbers of the records have no gaps. Only records that are already in SSTables
//!   may be missing. Each segment names the segment before it.
//! * The header and the name of a segment are durable before its first record is written. A crash
//!   may undo the renaming of a file that is recycled, but this does no harm:
//!   - If the renaming to a spare is undone, the file is again the old segment. All its records are
//!     already in SSTables.
//!   - If the renaming to the next segment is undone, the file is again a spare. It has no new
//!     records yet, and spares are not replayed.
//! * Each record and each segment header has the sequence number up to which the log was durable at
//!   that time. So if a record is damaged, later records may prove that it was durable. Then this
//!   is an error. Without such a proof, the damaged record was never acknowledged, and the log ends
//!   there.
//! * After a recovery the log continues in a new segment. Old segments are not changed. Segments
//!   with records that were dropped are renamed or deleted before their sequence numbers are used
//!   again.
//! * After a write or an fsync has failed, nothing more is written.
//!
//! # Caveats
//!
//! * If a bit flips in the last records that were synchronised, they look like an interrupted
//!   write, and are dropped. There are no later records that could prove that they were durable. So
//!   a node adds such a record when it becomes idle.
//! * A salvage keeps what is before the first hole. The rest, in files `*.salvaged`, is not merged
//!   back: that would take a tool that knows which changes may be applied out of order.
//! * Dropped bytes are counted as far as headers are left. A torn record without its header cannot
//!   be told from an old one.

mod active;
mod log;
mod maintenance;
mod pool;
mod reader;
mod record;
mod replay;
mod segment;
mod start;

pub use log::{Appended, Log, Segment, Settings};
pub(crate) use maintenance::release_spares;
pub use maintenance::{maintain, retire, sync};
pub(crate) use reader::read_segment;
pub(crate) use record::check_batch;
pub use record::{
    Change, Changes, ChecksumSeed, Group, HEADER_BYTES as RECORD_HEADER_BYTES,
    Header as RecordHeader, MAX_BATCH_BYTES, MAX_KEY_BYTES, find_headers,
};
pub use replay::{Replayed, Salvage, Salvaged, Torn, replay};
pub use segment::{
    FillSpeed, HEADER_BYTES as SEGMENT_HEADER_BYTES, Header as SegmentHeader, segment_name,
};

#[cfg(test)]
mod tests;
