//! Former names, kept so that existing programs compile.

use crate::EngineError;
use crate::disk::{Folder, Handle, Simulated};
use crate::memtable::Memtable;
use crate::table::{Format, TableBuilder};
use crate::wal::{ChecksumSeed, FillSpeed, Group, SegmentHeader};
use std::path::PathBuf;

impl Simulated {
    #[deprecated(note = "use `flip_bit`")]
    pub fn rot(&self, seed: u64) -> Option<(PathBuf, u64, u32)> {
        self.flip_bit(seed)
    }
}

impl Memtable {
    #[deprecated(note = "use `mark_immutable`")]
    pub fn freeze(&self, last_sequence: u64) {
        self.mark_immutable(last_sequence);
    }

    #[deprecated(note = "use `wait_for_writers`")]
    pub fn quiesce(&self) {
        self.wait_for_writers();
    }
}

impl TableBuilder {
    #[deprecated(note = "use `reuse`")]
    pub fn write_over(
        file: Handle,
        folder: &Folder,
        name: &str,
        id: u64,
        format: Format,
    ) -> Result<Self, EngineError> {
        Self::reuse(file, folder, name, id, format)
    }
}

impl Group {
    #[deprecated(note = "use `finish`")]
    pub fn seal(
        &mut self,
        seed: ChecksumSeed,
        offset: u64,
        next: u64,
        durable: u64,
    ) -> (&[u8], u64) {
        self.finish(seed, offset, next, durable)
    }
}

impl SegmentHeader {
    #[deprecated(note = "use `checksum_seed`")]
    pub fn seal(&self) -> ChecksumSeed {
        self.checksum_seed()
    }
}

impl FillSpeed {
    #[deprecated(note = "use `Full`")]
    #[allow(non_upper_case_globals)]
    pub const AtOnce: Self = Self::Full;

    #[deprecated(note = "use `Throttled`")]
    #[allow(non_upper_case_globals)]
    pub const Gentle: Self = Self::Throttled;
}
