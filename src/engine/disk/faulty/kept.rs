//! Pages of one file that a lying or volatile disk has not written.

use crate::disk::File;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

const PAGE: usize = 4_096;
/// A disk's cache is finite: a file that has more pages in it is written.
const PAGES: usize = 16_384;

/// All names and handles of a file share it.
#[derive(Default)]
pub struct Kept {
    any: AtomicBool,
    content: Mutex<Option<Content>>,
}

struct Content {
    /// A handle that may write.
    file: Arc<dyn File>,
    /// By their number in the file.
    pages: BTreeMap<u64, Box<[u8; PAGE]>>,
    bytes: u64,
    /// The file below counts up to here; it was cut there.
    valid: u64,
}

impl Kept {
    /// Whether the file below is not the whole truth.
    pub(crate) fn has_any(&self) -> bool {
        self.any.load(Relaxed)
    }

    /// The file was emptied.
    pub fn forget(&self) {
        let mut content = self.content.lock();
        *content = None;
        self.any.store(false, Relaxed);
    }

    /// Changes what is kept. The first change begins with the file as it is.
    fn change(
        &self,
        file: &Arc<dyn File>,
        change: impl FnOnce(&mut Content) -> io::Result<()>,
    ) -> io::Result<()> {
        let mut content = self.content.lock();
        let content = match &mut *content {
            Some(content) => content,
            none => {
                let (bytes, file) = (file.bytes()?, Arc::clone(file));
                none.insert(Content { file, pages: BTreeMap::new(), bytes, valid: bytes })
            }
        };
        self.any.store(true, Relaxed);
        change(content)?;
        if content.pages.len() > PAGES { content.write_out() } else { Ok(()) }
    }

    pub fn write(&self, file: &Arc<dyn File>, bytes: &[u8], offset: u64) -> io::Result<()> {
        self.change(file, |content| content.write(bytes, offset))
    }

    pub fn set_len(&self, file: &Arc<dyn File>, bytes: u64) -> io::Result<()> {
        self.change(file, |content| content.set_len(bytes))
    }

    pub fn bytes(&self, file: &Arc<dyn File>) -> io::Result<u64> {
        match &*self.content.lock() {
            Some(content) => Ok(content.bytes),
            None => file.bytes(),
        }
    }

    pub fn read(&self, file: &Arc<dyn File>, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        match &*self.content.lock() {
            Some(content) => content.read(buffer, offset),
            None => file.read_at(buffer, offset),
        }
    }

    /// Writes and synchronises what was kept back, and keeps nothing from then on.
    pub(crate) fn write_out(&self) -> io::Result<()> {
        let mut content = self.content.lock();
        content.as_mut().map_or(Ok(()), Content::write_out)?;
        let written = content.take();
        self.any.store(false, Relaxed);
        // Other writes do not wait for a synchronisation.
        drop(content);
        written.map_or(Ok(()), |it| it.file.sync_data())
    }
}

/// The parts of a range that lie in one page each: page, place in it, place in the range, length.
fn parts(offset: u64, length: usize) -> impl Iterator<Item = (u64, usize, usize, usize)> {
    let mut done = 0;
    std::iter::from_fn(move || {
        let at = offset + done as u64;
        let inside = at as usize % PAGE;
        let part = (PAGE - inside).min(length - done);
        let next = (part > 0).then_some((at / PAGE as u64, inside, done, part));
        done += part;
        next
    })
}

impl Content {
    /// A page of the file below, with zeros behind its end.
    fn below(&self, page: u64) -> io::Result<Box<[u8; PAGE]>> {
        let mut bytes = Box::new([0; PAGE]);
        let start = page * PAGE as u64;
        let length = self.valid.saturating_sub(start).min(PAGE as u64) as usize;
        if length > 0 {
            self.file.read_at(&mut bytes[..length], start)?;
        }
        Ok(bytes)
    }

    fn write(&mut self, bytes: &[u8], offset: u64) -> io::Result<()> {
        for (page, inside, done, part) in parts(offset, bytes.len()) {
            if !self.pages.contains_key(&page) {
                let below = self.below(page)?;
                self.pages.insert(page, below);
            }
            if let Some(held) = self.pages.get_mut(&page) {
                held[inside..inside + part].copy_from_slice(&bytes[done..done + part]);
            }
        }
        self.bytes = self.bytes.max(offset + bytes.len() as u64);
        Ok(())
    }

    fn set_len(&mut self, bytes: u64) -> io::Result<()> {
        self.valid = self.valid.min(bytes);
        self.pages.retain(|page, _| page * (PAGE as u64) < bytes);
        let (last, inside) = (bytes / PAGE as u64, bytes as usize % PAGE);
        if let Some(held) = self.pages.get_mut(&last) {
            held[inside..].fill(0);
        }
        self.bytes = bytes;
        Ok(())
    }

    fn read(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        if offset + buffer.len() as u64 > self.bytes {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        for (page, inside, done, part) in parts(offset, buffer.len()) {
            let into = &mut buffer[done..done + part];
            match self.pages.get(&page) {
                Some(held) => into.copy_from_slice(&held[inside..inside + part]),
                None => into.copy_from_slice(&self.below(page)?[inside..inside + part]),
            }
        }
        Ok(())
    }

    fn write_out(&mut self) -> io::Result<()> {
        for bytes in [self.valid, self.bytes] {
            if self.file.bytes()? != bytes {
                self.file.set_len(bytes)?;
            }
        }
        for (page, held) in std::mem::take(&mut self.pages) {
            let start = page * PAGE as u64;
            let length = (self.bytes - start).min(PAGE as u64) as usize;
            self.file.write_at(&held[..length], start)?;
        }
        self.valid = self.bytes;
        Ok(())
    }
}
