//! Reads one segment, some MiB at a time.

use super::record::{self, ChecksumSeed};
use super::segment::{self, HEADER_BYTES, segment_name};
use crate::disk::{Folder, Handle, Mode};
use crate::entry::Item;
use quorate_storage::EngineError;
use std::path::Path;

const CHUNK_BYTES: usize = 2 << 20;

pub(super) struct Reader {
    pub header: segment::Header,
    handle: Handle,
    seed: ChecksumSeed,
    pub file_bytes: u64,
    /// If the file is shorter than this, somebody has cut it.
    pub made_bytes: u64,
    /// The part of the file that is in memory.
    chunk: Vec<u8>,
    /// The offset of `chunk` in the file.
    chunk_at: u64,
    /// The offset of the next record.
    pub at: u64,
}

impl Reader {
    /// Opens a segment, and checks its header. `chunk` is a buffer that can be reused.
    pub fn open(folder: &Folder, number: u64, chunk: Vec<u8>) -> Result<Reader, EngineError> {
        let handle = folder.open(&segment_name(number), Mode::Read)?;
        let file_bytes = handle.bytes()?;
        let mut head = vec![0; file_bytes.min(HEADER_BYTES) as usize];
        handle.read(&mut head, 0)?;
        let header = segment::Header::decode(handle.path(), &head)?;
        if header.number != number {
            let expected = format!("the header of segment {number}");
            let found = format!("that of segment {}", header.number);
            return Err(EngineError::corrupt(handle.path(), 16, &expected, found));
        }
        let (seed, at) = (header.checksum_seed(), HEADER_BYTES);
        let made_bytes = segment::Header::made_bytes(&head);
        Ok(Reader { header, seed, handle, file_bytes, made_bytes, chunk, chunk_at: u64::MAX, at })
    }

    pub fn path(&self) -> &Path {
        self.handle.path()
    }

    pub(crate) fn into_chunk(self) -> Vec<u8> {
        self.chunk
    }

    /// Reads the record at `at`. Returns None if there is none with a right checksum.
    pub fn record(&mut self) -> Result<Option<(record::Header, &[u8])>, EngineError> {
        let (seed, at) = (self.seed, self.at);
        let bytes = self.window(at, record::HEADER_BYTES)?;
        let Some(header) = record::Header::read(seed, at, bytes) else { return Ok(None) };
        let bytes = self.window(at, header.record_bytes())?;
        let payload = bytes.get(record::HEADER_BYTES..header.record_bytes());
        let payload = payload.filter(|payload| header.holds(seed, at, payload));
        Ok(payload.map(|payload| (header, payload)))
    }

    /// Returns the bytes from `at` on. There are at least `bytes` of them, unless the file ends
    /// before.
    fn window(&mut self, at: u64, bytes: usize) -> Result<&[u8], EngineError> {
        let end = at.saturating_add(bytes as u64).min(self.file_bytes);
        let chunk_end = self.chunk_at.saturating_add(self.chunk.len() as u64);
        if at < self.chunk_at || end > chunk_end || self.chunk_at == u64::MAX {
            self.load(at, bytes)?;
        }
        let begin = at.min(self.file_bytes) - self.chunk_at;
        Ok(&self.chunk[begin as usize..])
    }

    fn load(&mut self, at: u64, bytes: usize) -> Result<(), EngineError> {
        let at = at.min(self.file_bytes);
        let bytes = (bytes.max(CHUNK_BYTES) as u64).min(self.file_bytes - at);
        // If the read fails, `chunk` has no valid data.
        self.chunk_at = u64::MAX;
        self.chunk.resize(bytes as usize, 0);
        self.handle.read_ahead(at + bytes, CHUNK_BYTES as u64);
        self.handle.read(&mut self.chunk, at)?;
        self.chunk_at = at;
        Ok(())
    }

    /// Searches for record headers from `at` on. Their first sequence number must be one of `count`
    /// numbers from `from` on. Calls `found` for each, until it returns true.
    pub fn find_headers(
        &mut self,
        from: u64,
        count: u64,
        mut found: impl FnMut(u64, record::Header) -> bool,
    ) -> Result<(), EngineError> {
        let mut at = self.at;
        while at + record::HEADER_BYTES as u64 <= self.file_bytes {
            let seed = self.seed;
            let bytes = self.window(at, CHUNK_BYTES)?;
            let searched = bytes.len() - record::HEADER_BYTES + 1;
            for (place, header) in record::find_headers(seed, at, bytes, from, count) {
                if found(place, header) {
                    return Ok(());
                }
            }
            at += searched as u64;
        }
        Ok(())
    }
}

/// Passes every change of a segment to `each`, in order, until it returns false. This stops at the
/// first invalid record, and does not check whether there is a hole.
///
/// # Errors
/// If the header is damaged, if a record with a right checksum is malformed, or after an I/O error.
pub(crate) fn read_segment(
    folder: &Folder,
    number: u64,
    mut each: impl FnMut(u64, &[u8], Item<'_>) -> bool,
) -> Result<(), EngineError> {
    let mut reader = Reader::open(folder, number, Vec::new())?;
    let path = reader.path().to_path_buf();
    loop {
        let at = reader.at;
        let Some((header, payload)) = reader.record()? else { return Ok(()) };
        for (sequence, change) in
            (header.first_sequence..).zip(record::Changes::new(payload, header.changes))
        {
            let change = change.ok_or_else(|| {
                let found = "malformed bytes with a valid checksum";
                EngineError::corrupt(&path, at, "a list of changes", found)
            })?;
            if !each(sequence, change.key, change.item) {
                return Ok(());
            }
        }
        reader.at += header.record_bytes() as u64;
    }
}
