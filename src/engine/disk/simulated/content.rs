//! The bytes of a file, divided into pages. Pages of zeros need no memory.

use std::collections::BTreeMap;
use std::sync::Arc;

/// The size of a page in the page cache.
pub(super) const PAGE: usize = 4096;
/// The size of a sector. The device writes a sector completely or not at all.
pub(super) const SECTOR: usize = 512;

pub(super) type Page = [u8; PAGE];
static ZEROS: Page = [0; PAGE];

/// The pages of a file. Missing pages are zeros. Clones share their pages until one of them
/// changes.
#[derive(Clone, Default)]
pub(super) struct Content {
    pages: BTreeMap<u64, Arc<Page>>,
    bytes: u64,
}

impl Content {
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Fills the buffer. After the end of the file there are zeros.
    pub fn read(&self, buffer: &mut [u8], offset: u64) {
        for (page, within, range) in pieces(offset, buffer.len()) {
            let found = self.pages.get(&page).map_or(&ZEROS, |page| page);
            let bytes = range.len();
            buffer[range].copy_from_slice(&found[within..within + bytes]);
        }
    }

    /// Writes bytes, and returns the numbers of the changed pages.
    pub fn write(&mut self, bytes: &[u8], offset: u64) -> Vec<u64> {
        let mut changed = Vec::new();
        for (page, within, range) in pieces(offset, bytes.len()) {
            let piece = &bytes[range];
            let zeros = *piece == ZEROS[..piece.len()];
            match self.pages.get_mut(&page) {
                None if zeros => continue,
                Some(_) if zeros && piece.len() == PAGE => drop(self.pages.remove(&page)),
                found => {
                    let target = match found {
                        Some(found) => found,
                        None => self.pages.entry(page).or_insert_with(|| Arc::new(ZEROS)),
                    };
                    Arc::make_mut(target)[within..within + piece.len()].copy_from_slice(piece);
                }
            }
            changed.push(page);
        }
        self.bytes = self.bytes.max(offset + bytes.len() as u64);
        changed
    }

    /// Deletes all bytes from an offset on.
    pub fn cut(&mut self, at: u64) {
        let (page, within) = (at / PAGE as u64, (at % PAGE as u64) as usize);
        let mut behind = self.pages.split_off(&page);
        if let Some(mut partial) = behind.remove(&page).filter(|_| within > 0) {
            Arc::make_mut(&mut partial)[within..].fill(0);
            self.pages.insert(page, partial);
        }
        self.bytes = self.bytes.min(at);
    }

    /// Sets the length of the file. Bytes after it are deleted.
    pub fn resize(&mut self, bytes: u64) {
        self.cut(bytes);
        self.bytes = bytes;
    }

    pub fn page(&self, number: u64) -> Option<&Arc<Page>> {
        self.pages.get(&number)
    }

    /// Replaces a page. The length of the file does not change.
    pub(crate) fn set_page(&mut self, number: u64, page: Option<Arc<Page>>) {
        match page {
            Some(page) => self.pages.insert(number, page),
            None => self.pages.remove(&number),
        };
    }

    /// A mixture of two pages. Each bit of `newer` says whether a sector comes from this content or
    /// from `other`.
    pub fn mixed(&self, other: &Content, number: u64, newer: u8) -> Option<Arc<Page>> {
        let (old, new) = (self.pages.get(&number), other.pages.get(&number));
        old.or(new)?;
        let mut mixed = old.cloned().unwrap_or_else(|| Arc::new(ZEROS));
        let new = new.map_or(&ZEROS, |page| page);
        for sector in (0..PAGE / SECTOR).filter(|sector| newer >> sector & 1 == 1) {
            let range = sector * SECTOR..(sector + 1) * SECTOR;
            Arc::make_mut(&mut mixed)[range.clone()].copy_from_slice(&new[range]);
        }
        Some(mixed)
    }

    /// The number of pages that need memory.
    #[cfg(test)]
    pub(crate) fn held_pages(&self) -> usize {
        self.pages.len()
    }
}

/// A stretch of a file as pieces of pages: the page, the place within it, the range within the
/// stretch.
fn pieces(offset: u64, bytes: usize) -> impl Iterator<Item = (u64, usize, std::ops::Range<usize>)> {
    let mut done = 0;
    std::iter::from_fn(move || {
        let at = offset + done as u64;
        let within = (at % PAGE as u64) as usize;
        let end = bytes.min(done + PAGE - within);
        let range = done..end;
        done = end;
        (!range.is_empty()).then_some((at / PAGE as u64, within, range))
    })
}
