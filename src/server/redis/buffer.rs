//! A queue of bytes that returns its memory when it has been emptied.

/// An idle connection keeps a buffer up to this size.
const KEPT_BYTES: usize = 4 << 10;

#[derive(Default)]
pub struct Buffer {
    bytes: Vec<u8>,
    consumed: usize,
}

impl Buffer {
    pub fn contents(&self) -> &[u8] {
        &self.bytes[self.consumed..]
    }

    pub fn capacity(&self) -> usize {
        self.bytes.capacity()
    }

    /// For appending.
    pub fn end(&mut self) -> &mut Vec<u8> {
        &mut self.bytes
    }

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
