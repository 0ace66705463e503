//! The file of a segment: its names, its header, and how it is made.
//!
//! ```text
//!   "QWAL" │ version u8 │ pages u24 │ log id │ number │ previous │ durable │ check    (u64 each)
//! ```
//!
//! The header is written before the segment is needed, so it does not know its first sequence
//! number. It names the segment before it, so that a missing one is noticed. It also says up to
//! where the log was durable, which proves that those records existed. And it has the length that
//! the file was made with, in pages of 4 KiB. No crash makes a file shorter than that.

use super::record::ChecksumSeed;
use crate::disk::{Folder, Handle, Mode};
use quorate_storage::EngineError;
use std::path::Path;
use std::time::Duration;
use xxhash_rust::xxh3::xxh3_64;

/// The version of the segment format. Segments with another version cannot be read.
pub(crate) const FORMAT_VERSION: u8 = 3;
/// The size of the header. The records begin after it.
pub const HEADER_BYTES: u64 = 48;
const MAGIC: &[u8; 4] = b"QWAL";
const PAGE_BYTES: u64 = 4 << 10;

/// The name of a segment.
pub fn segment_name(number: u64) -> String {
    format!("{number:012}.wal")
}

/// The name of a spare, a file that will be used for a later segment.
pub(super) fn spare_name(id: u64) -> String {
    format!("{id:012}.spare")
}

/// The name of a segment that was renamed because it comes after a hole in the log.
pub(super) fn salvaged_name(number: u64) -> String {
    format!("{number:012}.salvaged")
}

/// The highest number of a segment, so that there is always a next one.
pub(super) const MAX_NUMBER: u64 = u64::MAX >> 1;

/// The numbers of all files with this extension, in ascending order.
pub(super) fn numbers(names: &[String], extension: &str) -> Vec<u64> {
    let number = |name: &String| {
        let digits = name.strip_suffix(extension)?.strip_suffix('.')?;
        let plain = digits.len() >= 12 && digits.bytes().all(|byte| byte.is_ascii_digit());
        digits.parse().ok().filter(|number| plain && *number <= MAX_NUMBER)
    };
    let mut numbers: Vec<u64> = names.iter().filter_map(number).collect();
    numbers.sort_unstable();
    numbers
}

/// The header of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Header {
    /// The id of the log. Logs in other folders have other ids.
    pub log_id: u64,
    pub number: u64,
    /// The number of the segment before this one. 0 if there was none.
    pub previous: u64,
    /// The log was durable up to this sequence number when the header was written.
    pub durable_sequence: u64,
}

impl Header {
    pub(super) fn buffer() -> [u8; HEADER_BYTES as usize] {
        [0; HEADER_BYTES as usize]
    }

    /// For a file whose length is not known.
    pub fn encode(&self) -> [u8; HEADER_BYTES as usize] {
        self.encode_for(0)
    }

    /// How long the file with this encoded header was made, at least.
    pub(super) fn made_bytes(encoded: &[u8]) -> u64 {
        let [_, _, _, _, _, low, middle, high, ..] = *encoded else { return 0 };
        u64::from(u32::from_le_bytes([low, middle, high, 0])) * PAGE_BYTES
    }

    fn encode_for(&self, file_bytes: u64) -> [u8; HEADER_BYTES as usize] {
        let mut bytes = Header::buffer();
        bytes[..4].copy_from_slice(MAGIC);
        bytes[4] = FORMAT_VERSION;
        bytes[5..8].copy_from_slice(&(file_bytes / PAGE_BYTES).to_le_bytes()[..3]);
        let fields = [self.log_id, self.number, self.previous, self.durable_sequence];
        for (place, field) in bytes[8..40].chunks_exact_mut(8).zip(fields) {
            place.copy_from_slice(&field.to_le_bytes());
        }
        let check = xxh3_64(&bytes[..40]);
        bytes[40..].copy_from_slice(&check.to_le_bytes());
        bytes
    }

    /// Decodes the header at the start of `bytes`. `path` is used only in error messages.
    pub fn decode(path: &Path, bytes: &[u8]) -> Result<Header, EngineError> {
        let corrupt = |found: &str| EngineError::corrupt(path, 0, "a segment's header", found);
        let (magic, rest) = bytes.split_first_chunk().ok_or_else(|| corrupt("a shorter file"))?;
        if magic != MAGIC {
            return Err(corrupt("another file's magic"));
        }
        let version = *rest.first().ok_or_else(|| corrupt("a shorter file"))?;
        if version != FORMAT_VERSION {
            let what = format!("format {version}; this build reads format {FORMAT_VERSION}");
            return Err(EngineError::refused(path, what));
        }
        let head = bytes.first_chunk::<{ HEADER_BYTES as usize }>();
        let head = head.ok_or_else(|| corrupt("a shorter file"))?;
        let field = |at: usize| {
            head[at..].first_chunk().map_or(0, |bytes: &[u8; 8]| u64::from_le_bytes(*bytes))
        };
        if field(40) != xxh3_64(&head[..40]) {
            return Err(corrupt("a wrong check"));
        }
        let (previous, durable_sequence) = (field(24), field(32));
        Ok(Header { log_id: field(8), number: field(16), previous, durable_sequence })
    }

    pub fn checksum_seed(&self) -> ChecksumSeed {
        ChecksumSeed::new(self.log_id, self.number)
    }
}

/// How fast a new segment is filled with zeros.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FillSpeed {
    /// Without pauses. Used if a thread waits for the segment, or if there are no commits.
    Full,
    /// In small steps with pauses, so that commits do not have to wait long for the disk.
    Throttled,
}

/// The size of each step at `Throttled` speed.
const THROTTLED_STEP_BYTES: usize = 256 << 10;
/// The pause after each step at `Throttled` speed.
const THROTTLED_PAUSE: Duration = Duration::from_millis(5);

/// What to do after a step at `Throttled` speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FillStep {
    /// Make a pause before the next step.
    Pause,
    /// Make the next step at once, because the segment is needed soon.
    Continue,
    Cancel,
}

/// Linux caches a large write in one large folio, and each later sync walks through all of it. So
/// zeros are written in small pieces.
pub(super) fn write_zeros(handle: &Handle, at: u64, bytes: u64) -> Result<(), EngineError> {
    static ZEROS: [u8; 16 << 10] = [0; _];
    (0..bytes).step_by(ZEROS.len()).try_for_each(|done| {
        handle.write(&ZEROS[..ZEROS.len().min((bytes - done) as usize)], at + done)
    })
}

/// A file that will be used for a later segment. It contains zeros or old records.
pub(super) struct Spare {
    pub name: String,
    pub handle: Handle,
    /// The file was written up to this offset before, so writing there again changes no metadata.
    pub filled: u64,
}

impl Spare {
    /// Creates a file and fills it with zeros. The content is durable then, but not the name. At
    /// `Throttled` speed, `after_step` is called after each step with the number of bytes so far,
    /// and decides how to continue. Returns None if it was cancelled.
    pub fn fill(
        folder: &Folder,
        id: u64,
        bytes: u64,
        speed: FillSpeed,
        after_step: &dyn Fn(u64) -> Result<FillStep, EngineError>,
    ) -> Result<Option<Spare>, EngineError> {
        let temporary = temporary_name(id);
        let handle = folder.open(&temporary, Mode::Create)?;
        // This helps the file system to allocate one contiguous extent. It may fail, because the
        // zeros below allocate the space anyway.
        handle.allocate(bytes);
        let mut at = 0;
        while at < bytes {
            let step = (bytes - at).min(THROTTLED_STEP_BYTES as u64);
            write_zeros(&handle, at, step)?;
            at += step;
            if speed == FillSpeed::Throttled {
                handle.sync()?;
                match after_step(at)? {
                    FillStep::Pause => std::thread::sleep(THROTTLED_PAUSE),
                    FillStep::Continue => {}
                    FillStep::Cancel => {
                        folder.remove(&temporary);
                        return Ok(None);
                    }
                }
            }
        }
        handle.sync()?;
        Spare::named(folder, &temporary, id, bytes).map(Some)
    }

    /// Creates a file of the right length, but does not write zeros. Used if a commit waits for the
    /// segment. The commits then write the zeros in steps.
    pub fn unfilled(folder: &Folder, id: u64, bytes: u64) -> Result<Spare, EngineError> {
        let temporary = temporary_name(id);
        let handle = folder.open(&temporary, Mode::Create)?;
        handle.allocate(bytes);
        handle.set_bytes(bytes)?;
        Spare::named(folder, &temporary, id, 0)
    }

    /// Renames an old segment to a spare. Returns when the renaming is durable.
    pub fn of_segment(folder: &Folder, number: u64, id: u64) -> Result<Spare, EngineError> {
        let mut spare = Spare::named(folder, &segment_name(number), id, 0)?;
        folder.sync()?;
        spare.filled = spare.handle.bytes()?;
        Ok(spare)
    }

    fn named(folder: &Folder, old_name: &str, id: u64, filled: u64) -> Result<Spare, EngineError> {
        let name = spare_name(id);
        folder.rename(old_name, &name)?;
        let handle = folder.open(&name, Mode::Write)?;
        Ok(Spare { name, handle, filled })
    }

    /// Writes the header of the next segment, and synchronises the file.
    pub fn write_header(&self, header: &Header) -> Result<(), EngineError> {
        self.handle.write(&header.encode_for(self.handle.bytes()?), 0)?;
        self.handle.sync()
    }

    /// Renames the file to a segment. The header must be durable before. The caller must then
    /// synchronise the folder.
    pub fn into_segment(self, folder: &Folder, number: u64) -> Result<Handle, EngineError> {
        let name = segment_name(number);
        folder.rename(&self.name, &name)?;
        folder.open(&name, Mode::Write)
    }
}

fn temporary_name(id: u64) -> String {
    format!("spare-{id}.tmp")
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::disk::Real;
    use std::sync::Arc;

    const HEADER: Header = Header { log_id: 7, number: 5, previous: 4, durable_sequence: 42 };

    fn folder() -> (tempfile::TempDir, Folder) {
        let dir = tempfile::tempdir().unwrap();
        let folder = Folder::new(Arc::new(Real), dir.path());
        (dir, folder)
    }

    #[test]
    fn a_fresh_segment_is_all_zeros_behind_its_header() {
        let (_dir, folder) = folder();
        let bytes = 600_000;
        for (number, speed) in
            [(5, Some(FillSpeed::Throttled)), (6, Some(FillSpeed::Full)), (7, None)]
        {
            let header = Header { number, ..HEADER };
            let spare = match speed {
                Some(speed) => {
                    let after_step = |_| Ok(FillStep::Continue);
                    Spare::fill(&folder, 1, bytes, speed, &after_step).unwrap().unwrap()
                }
                None => Spare::unfilled(&folder, 1, bytes).unwrap(),
            };
            assert_eq!(folder.list().unwrap().first().unwrap(), "000000000001.spare");
            spare.write_header(&header).unwrap();
            let handle = spare.into_segment(&folder, number).unwrap();
            let found = handle.read_all().unwrap();
            assert_eq!(found.len() as u64, bytes);
            assert_eq!(Header::decode(handle.path(), &found).unwrap(), header);
            assert!(found[HEADER_BYTES as usize..].iter().all(|byte| *byte == 0));
        }
        let names = ["000000000005.wal", "000000000006.wal", "000000000007.wal"];
        assert_eq!(folder.list().unwrap(), names);
    }

    #[test]
    fn filling_stops_when_told() {
        let (_dir, folder) = folder();
        let spare =
            Spare::fill(&folder, 1, 1 << 20, FillSpeed::Throttled, &|_| Ok(FillStep::Cancel))
                .unwrap();
        assert!(spare.is_none());
        assert!(folder.list().unwrap().is_empty());
    }

    #[test]
    fn a_wrong_header_is_told() {
        let path = Path::new("5.wal");
        let decode = |bytes: &[u8]| Header::decode(path, bytes).unwrap_err().to_string();
        for (at, message) in [(0, "magic"), (4, "format 2; this build reads format 3")] {
            let mut bytes = HEADER.encode();
            bytes[at] ^= 1;
            assert!(decode(&bytes).contains(message), "{}", decode(&bytes));
        }
        for at in 8..HEADER_BYTES as usize {
            let mut bytes = HEADER.encode();
            bytes[at] ^= 1;
            assert!(decode(&bytes).contains("a wrong check"), "byte {at}");
        }
        for cut in 0..HEADER_BYTES as usize {
            assert!(decode(&HEADER.encode()[..cut]).contains("a shorter file"), "cut at {cut}");
        }
    }

    #[test]
    fn numbers_are_read_from_names() {
        let names = ["000000000012.wal", "000000000003.wal", "12.wal", "+00000000012.wal", "x.wal"];
        let names = names.map(String::from);
        assert_eq!(numbers(&names, "wal"), [3, 12]);
        assert_eq!(numbers(&[segment_name(MAX_NUMBER)], "wal"), [MAX_NUMBER]);
        assert!(numbers(&[segment_name(u64::MAX)], "wal").is_empty());
        assert!(numbers(&[spare_name(9)], "wal").is_empty());
    }
}
