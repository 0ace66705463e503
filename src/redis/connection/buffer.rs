//! A queue of bytes that returns its memory when it has been emptied.

/// An idle connection keeps a buffer up to this size.
const KEPT_BYTES: usize = 4 << 10;

/// A larger buffer grows by quarters. All of it counts against the memory budget.
const DOUBLED_BYTES: usize = 1 << 20;

#[derive(Default)]
pub struct Buffer {
    bytes: Vec<u8>,
    consumed: usize,
}

impl Buffer {
    #[inline]
    pub fn contents(&self) -> &[u8] {
        &self.bytes[self.consumed..]
    }

    #[inline]
    pub fn capacity(&self) -> usize {
        self.bytes.capacity()
    }

    /// For appending.
    #[inline]
    pub fn end(&mut self) -> &mut Vec<u8> {
        &mut self.bytes
    }

    /// Makes room for so many more bytes, first with what was consumed.
    pub fn reserve(&mut self, bytes: usize) {
        let needed = self.bytes.len() + bytes;
        if needed <= self.capacity().max(DOUBLED_BYTES) {
            return self.bytes.reserve(bytes);
        }
        self.bytes.drain(..std::mem::take(&mut self.consumed));
        self.bytes.reserve_exact(bytes.max(self.bytes.len() / 4));
    }

    #[inline]
    pub fn consume(&mut self, count: usize) {
        self.consumed += count;
        if self.consumed > self.contents().len() {
            self.bytes.drain(..std::mem::take(&mut self.consumed));
            if self.capacity() > 8 * self.bytes.len() {
                self.bytes.shrink_to(KEPT_BYTES);
            }
        }
    }
}
