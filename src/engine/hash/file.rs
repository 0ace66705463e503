//! Data files. They contain entries, one after the other.

use super::manifest::Sealed;
use super::record::{self, HEADER_BYTES, Header};
use crate::EngineError;
use crate::disk::{Folder, Handle, Mode};
use crate::entry::Kind;
use crate::wal::{Change, ChecksumSeed};
use bytes::Bytes;
use std::sync::Arc;

/// The size of each read by a `Reader`, and of each write by a merge.
pub const CHUNK_BYTES: usize = 1 << 20;
/// If commits are synchronised, this many zeros are written ahead of them. Then the file does not
/// grow with each commit, so most fsyncs do not have to write metadata.
const ZEROS_AHEAD: usize = 256 << 10;

/// The position of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Location {
    pub file: u32,
    pub offset: u32,
    pub bytes: u32,
}

pub struct DataFile {
    pub number: u32,
    pub handle: Handle,
    seed: ChecksumSeed,
}

pub(crate) fn data_name(number: u32) -> String {
    format!("{number:010}.log")
}

impl DataFile {
    /// Opens a file. The checksums of its entries include `store` and `number`.
    pub fn open(
        folder: &Folder,
        name: &str,
        (store, number): (u64, u32),
        mode: Mode,
    ) -> Result<Self, EngineError> {
        let handle = folder.open(name, mode)?;
        Ok(DataFile { number, handle, seed: ChecksumSeed::new(store, number.into()) })
    }

    /// Reads the value of the entry at this position.
    pub fn value(&self, location: Location, key: &[u8]) -> Result<Bytes, EngineError> {
        let bytes = self.handle.read_new(location.bytes as usize, location.offset.into())?;
        let header = Header::read(self.seed, location.offset, &bytes);
        let change = header.and_then(|header| header.body(self.seed, location.offset, &bytes));
        match change.filter(|change| change.key == key && change.item.kind == Kind::Value) {
            // The value is the last part of an entry.
            Some(change) => {
                let start = bytes.len() - change.item.value.len();
                Ok(Bytes::from(bytes).slice(start..))
            }
            None => Err(self.corrupt(location.offset, "other bytes".to_string())),
        }
    }

    fn corrupt(&self, offset: u32, found: String) -> EngineError {
        EngineError::corrupt(self.handle.path(), offset.into(), "an intact entry", found)
    }

    /// Finds the end of the last complete batch. For a file that was active during a crash.
    ///
    /// # Errors
    /// If a durable entry is damaged.
    pub fn find_end(&self) -> Result<u32, EngineError> {
        let bytes = u32::try_from(self.handle.bytes()?).unwrap_or(u32::MAX);
        let (mut reader, mut end) = (Reader::new(self, bytes), 0);
        loop {
            match reader.next() {
                Ok(Some(entry)) if entry.ends_batch => end = reader.offset,
                Ok(Some(_)) => {}
                Ok(None) | Err(EngineError::Corrupt { .. }) => break,
                Err(error) => return Err(error),
            }
        }
        let rest = self.handle.read_new((bytes - end) as usize, end.into())?;
        let headers = (0..rest.len())
            .filter_map(|skip| Header::read(self.seed, end + skip as u32, &rest[skip..]));
        let durable = headers.map(|header| header.durable).max().unwrap_or(0);
        if durable > end {
            let found = format!("other bytes, although {durable} bytes were durable");
            return Err(self.corrupt(reader.offset, found));
        }
        if rest.iter().any(|byte| *byte != 0) {
            let path = self.handle.path().display();
            tracing::warn!(%path, offset = end, "ignoring a torn write at the end of the log");
        }
        Ok(end)
    }
}

/// Reads the entries of a file in order.
pub struct Reader<'a> {
    file: &'a DataFile,
    /// The offset of the next entry.
    offset: u32,
    end: u32,
    buffer: Vec<u8>,
    buffer_at: u32,
}

/// An entry that was read.
pub struct Entry<'a> {
    pub location: Location,
    pub change: Change<'a>,
    ends_batch: bool,
}

impl<'a> Reader<'a> {
    /// Creates a reader that stops at the offset `end`.
    pub fn new(file: &'a DataFile, end: u32) -> Self {
        Reader { file, offset: 0, end, buffer: Vec::new(), buffer_at: 0 }
    }

    /// Reads the next entry. Returns None at the end.
    ///
    /// # Errors
    /// [`EngineError::Corrupt`] if a checksum of the next entry is wrong.
    pub fn next(&mut self) -> Result<Option<Entry<'_>>, EngineError> {
        let (file, offset) = (self.file, self.offset);
        if offset == self.end {
            return Ok(None);
        }
        let corrupt = || file.corrupt(offset, "other bytes".to_string());
        self.fetch(HEADER_BYTES as u32)?;
        let header = Header::read(file.seed, offset, self.fetched()).ok_or_else(corrupt)?;
        let bytes = header.body_bytes.saturating_add(HEADER_BYTES as u32);
        self.fetch(bytes)?;
        let entry = &self.buffer[(offset - self.buffer_at) as usize..];
        let change = header.body(file.seed, offset, entry).ok_or_else(corrupt)?;
        self.offset += bytes;
        let location = Location { file: file.number, offset, bytes };
        Ok(Some(Entry { location, change, ends_batch: header.ends_batch }))
    }

    /// The part of the buffer that begins with the next entry.
    fn fetched(&self) -> &[u8] {
        &self.buffer[(self.offset - self.buffer_at) as usize..]
    }

    /// Reads until the buffer has `bytes` bytes of the next entry, or the file ends.
    fn fetch(&mut self, bytes: u32) -> Result<(), EngineError> {
        let wanted = bytes.min(self.end - self.offset) as usize;
        if self.fetched().len() < wanted {
            let chunk = wanted.max(CHUNK_BYTES).min((self.end - self.offset) as usize);
            self.buffer = self.file.handle.read_new(chunk, self.offset.into())?;
            self.buffer_at = self.offset;
        }
        Ok(())
    }
}

/// Appends entries to a new file.
pub struct Writer {
    pub file: Arc<DataFile>,
    /// The offset of the next entry.
    pub offset: u32,
    /// The file is durable up to this offset.
    durable: u32,
    /// The length of the file, including the zeros at its end.
    file_bytes: u64,
    /// Entries that were not written to the file yet.
    pub buffer: Vec<u8>,
}

impl Writer {
    pub fn new(file: DataFile) -> Self {
        let file = Arc::new(file);
        Writer { file, offset: 0, durable: 0, file_bytes: 0, buffer: Vec::new() }
    }

    /// Adds an entry to the buffer. [`Self::write`] writes it to the file.
    pub fn append(&mut self, change: &Change<'_>, ends_batch: bool) -> Location {
        let (file, offset) = (&self.file, self.offset);
        let buffer = &mut self.buffer;
        let bytes = record::write(buffer, file.seed, offset, change, self.durable, ends_batch);
        self.offset += bytes;
        Location { file: file.number, offset, bytes }
    }

    /// Whether so many bytes fit into the zeros that were written ahead.
    pub fn has_room(&self, bytes: u64) -> bool {
        u64::from(self.offset) + bytes <= self.file_bytes
    }

    /// Writes the buffer to the file. The entries are not durable yet. Returns their size.
    pub fn write(&mut self, will_sync: bool) -> Result<u64, EngineError> {
        let bytes = self.buffer.len() as u64;
        let start = u64::from(self.offset) - bytes;
        if will_sync && u64::from(self.offset) > self.file_bytes {
            self.buffer.resize(self.buffer.len() + ZEROS_AHEAD, 0);
        }
        self.file.handle.write(&self.buffer, start)?;
        self.file_bytes = self.file_bytes.max(start + self.buffer.len() as u64);
        self.buffer.clear();
        self.buffer.shrink_to(2 * CHUNK_BYTES);
        Ok(bytes)
    }

    /// The file if it must be synchronised, and the offset up to which it is durable after that.
    pub(crate) fn unsynced(&self) -> Option<(Arc<DataFile>, u32)> {
        (self.offset > self.durable).then(|| (Arc::clone(&self.file), self.offset))
    }

    pub(crate) fn mark_durable(&mut self, file: u32, offset: u32) {
        if self.file.number == file {
            self.durable = self.durable.max(offset);
        }
    }

    /// Synchronises the file. Returns whether this was necessary.
    pub fn sync(&mut self) -> Result<bool, EngineError> {
        let Some((file, offset)) = self.unsynced() else { return Ok(false) };
        file.handle.sync()?;
        self.mark_durable(file.number, offset);
        Ok(true)
    }

    pub fn sealed(&self) -> Sealed {
        Sealed { number: self.file.number, bytes: self.offset }
    }
}
