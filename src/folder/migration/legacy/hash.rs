//! Reads version 1 of the files of the `hash` engine. Numbers are little-endian.
//!
//! ```text
//!   FILES  "QRTFILES" │ 1 u32 │ store u64 │ active u32 │ durable u32 │ count u32
//!                     │ (number u32, bytes u32) … │ checksum u32
//!   N.log  header of 32 bytes │ batch …
//!   batch  checksum u32 │ bytes of entries u32 │ entries u32 │ durable u32 │ entry …
//!   entry  checksum u32 │ kind u8 │ key bytes u16 │ value bytes u32 │ [expiry u64] │ key │ value
//! ```
//!
//! Checksums are seeded with the store, the file and the offset, which makes the header redundant.

use bytes::Buf;
use quorate_engine::EngineError;
use quorate_engine::bulk::Visit;
use quorate_engine::disk::{Folder, Handle, Mode, Real};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

const MANIFEST: &str = "FILES";
const MAGIC: &[u8] = b"QRTFILES\x01\0\0\0";
const FIRST_BATCH: u32 = 32;
const HEAD_BYTES: u32 = 16;
const CHUNK_BYTES: u32 = 1 << 20;

pub struct Store {
    folder: Folder,
    id: u64,
    /// Oldest first.
    files: Vec<Listed>,
}

struct Listed {
    number: u32,
    /// A sealed file ends here. The active one may go on, and may end in a torn write.
    durable: u32,
    is_active: bool,
}

impl Store {
    /// None if the folder has no manifest of this version.
    pub fn open(dir: &Path) -> Result<Option<Store>, EngineError> {
        let folder = Folder::new(Arc::new(Real), dir);
        let Some(bytes) = folder.read(MANIFEST)?.filter(|it| it.starts_with(MAGIC)) else {
            return Ok(None);
        };
        let (id, files) = manifest(&bytes).ok_or_else(|| {
            EngineError::corrupt(&dir.join(MANIFEST), 0, "an intact manifest", "other bytes")
        })?;
        Ok(Some(Store { folder, id, files }))
    }

    /// Visits every change, oldest first.
    pub fn read(&self, visit: &mut Visit<'_>) -> Result<(), EngineError> {
        let _lock = self.folder.acquire("LOCK")?;
        for listed in &self.files {
            let handle = self.folder.open(&format!("{:010}.log", listed.number), Mode::Read)?;
            let limit = if listed.is_active { u32::MAX } else { listed.durable };
            let end = handle.bytes()?.min(limit.into()) as u32;
            let name = [&self.id.to_le_bytes()[..], &listed.number.to_le_bytes()].concat();
            let seed = crc32fast::hash(&name);
            let mut log = Log { handle, seed, end, chunk: Vec::new(), chunk_at: 0 };
            if log.read(listed.durable, visit)?.is_break() {
                break;
            }
        }
        Ok(())
    }
}

fn manifest(bytes: &[u8]) -> Option<(u64, Vec<Listed>)> {
    let (body, checksum) = bytes.split_last_chunk()?;
    let mut fields = body.strip_prefix(MAGIC)?;
    let id = fields.try_get_u64_le().ok()?;
    let mut next = || fields.try_get_u32_le().ok();
    let active = Listed { number: next()?, durable: next()?, is_active: true };
    let mut files = Vec::new();
    for _ in 0..next()? {
        files.push(Listed { number: next()?, durable: next()?, is_active: false });
    }
    files.extend((active.number > 0).then_some(active));
    (crc32fast::hash(body) == u32::from_le_bytes(*checksum)).then_some((id, files))
}

struct Log {
    handle: Handle,
    seed: u32,
    end: u32,
    chunk: Vec<u8>,
    chunk_at: u32,
}

struct Head {
    bytes: u32,
    entries: u32,
    durable: u32,
}

type Change<'a> = (&'a [u8], Option<&'a [u8]>);

impl Log {
    fn read(
        &mut self,
        mut durable: u32,
        visit: &mut Visit<'_>,
    ) -> Result<ControlFlow<()>, EngineError> {
        let (seed, mut at) = (self.seed, FIRST_BATCH);
        while let Some(head) = self.head(at)? {
            let body = self.bytes(at + HEAD_BYTES, head.bytes)?;
            let batch = body.and_then(|body| entries(seed, at + HEAD_BYTES, body, head.entries));
            let Some(batch) = batch else { break };
            for (key, value) in batch {
                if visit(key, value)?.is_break() {
                    return Ok(ControlFlow::Break(()));
                }
            }
            at += HEAD_BYTES + head.bytes;
        }
        // The rest is a torn write, unless a later batch says that it had been durable.
        for later in at..self.end {
            durable = durable.max(self.head(later)?.map_or(0, |head| head.durable));
        }
        if at < durable {
            let (path, found) = (self.handle.path(), "other bytes");
            return Err(EngineError::corrupt(path, at.into(), "an intact batch", found));
        }
        Ok(ControlFlow::Continue(()))
    }

    fn head(&mut self, at: u32) -> Result<Option<Head>, EngineError> {
        let seed = self.seed;
        let head = self.bytes(at, HEAD_BYTES)?.filter(|head| head[8..12] != [0; 4]);
        let Some(mut head) = head else { return Ok(None) };
        let is_intact = head.get_u32_le() == !checksum(seed, at, head);
        let [bytes, entries, durable] = [(); 3].map(|()| head.get_u32_le());
        Ok(is_intact.then_some(Head { bytes, entries, durable }))
    }

    /// None if the file ends before.
    fn bytes(&mut self, at: u32, length: u32) -> Result<Option<&[u8]>, EngineError> {
        let Some(end) = at.checked_add(length).filter(|end| *end <= self.end) else {
            return Ok(None);
        };
        if at < self.chunk_at || end > self.chunk_at + self.chunk.len() as u32 {
            self.chunk.resize(length.max(CHUNK_BYTES).min(self.end - at) as usize, 0);
            self.handle.read(&mut self.chunk, at.into())?;
            self.chunk_at = at;
        }
        Ok(Some(&self.chunk[(at - self.chunk_at) as usize..][..length as usize]))
    }
}

/// None unless the whole batch is intact.
fn entries(seed: u32, at: u32, body: &[u8], count: u32) -> Option<Vec<Change<'_>>> {
    let (mut rest, mut changes) = (body, Vec::new());
    for _ in 0..count {
        let start = body.len() - rest.len();
        let mut head = rest.split_off(..11)?;
        let (expected, kind) = (head.get_u32_le(), head.get_u8());
        let (has_value, expiry_bytes) = match kind {
            1 => (true, 0),
            2 => (true, 8),
            3 => (false, 0),
            _ => return None,
        };
        rest = rest.get(expiry_bytes..)?;
        let key = rest.split_off(..usize::from(head.get_u16_le()))?;
        let value = rest.split_off(..head.get_u32_le() as usize)?;
        let covered = &body[start + 4..body.len() - rest.len()];
        if checksum(seed, at + start as u32, covered) != expected {
            return None;
        }
        changes.push((key, has_value.then_some(value)));
    }
    rest.is_empty().then_some(changes)
}

fn checksum(seed: u32, at: u32, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(seed ^ at.rotate_left(7));
    hasher.update(bytes);
    hasher.finalize()
}
