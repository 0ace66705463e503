//! What the driver has in place of a socket that an I/O thread serves.
//!
//! Like the kernel's buffers of a socket, a pipe is bounded in both directions: a full one is not
//! read further, and takes no more replies. So flow control is the same with and without threads.
//! No system call is made under its lock.

use super::io_threads::{Mailbox, Order};
use parking_lot::{Mutex, MutexGuard};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// The most bytes that wait for the socket.
const UNSENT_BYTES: usize = 256 << 10;

/// An emptied buffer keeps so much of its memory.
const KEPT_BYTES: usize = 2 << 10;

/// What both ends know.
#[derive(Default)]
pub(super) struct Contents {
    pub received: Vec<u8>,
    /// When the first of these was read, on the monotonic clock.
    pub received_us: u64,
    /// Nothing will follow them.
    pub is_at_end: bool,
    /// The thread has stopped reading for lack of room.
    pub is_full: bool,
    /// The driver was told of what was received, and has not taken it yet.
    pub is_announced: bool,
    /// Replies that the thread has not taken yet, and how many bytes it has taken and not sent.
    pub replies: Vec<u8>,
    pub sending: usize,
    /// The socket takes no more for now, or for good.
    pub is_blocked: bool,
    pub is_broken: bool,
    /// The driver wants a notice when the thread has sent what it can.
    pub wants_notice: bool,
    /// The thread has an order to look at this pipe.
    pub is_ordered: bool,
    /// After the last reply, the sending side is shut down.
    pub finishes: bool,
    pub is_dropped: bool,
}

#[derive(Default)]
pub(super) struct Shared {
    pub contents: Mutex<Contents>,
    /// The memory of the buffers.
    bytes: AtomicUsize,
}

impl Shared {
    pub fn count(&self, it: &Contents) {
        self.bytes.store(it.received.capacity() + it.replies.capacity() + it.sending, Relaxed);
    }
}

pub(super) fn empty(buffer: &mut Vec<u8>) {
    buffer.clear();
    buffer.shrink_to(KEPT_BYTES);
}

pub struct Pipe {
    /// Names it to its thread.
    pub(super) key: usize,
    pub(super) shared: Arc<Shared>,
    pub(super) mailbox: Arc<Mailbox>,
    /// When the bytes of the last [`Self::receive`] were read from the socket.
    pub received_us: Option<u64>,
}

impl Pipe {
    pub fn bytes(&self) -> usize {
        self.shared.bytes.load(Relaxed)
    }

    fn order(&self, mut it: MutexGuard<Contents>) {
        if !std::mem::replace(&mut it.is_ordered, true) {
            drop(it);
            self.mailbox.post(Order::Look(self.key));
        }
    }

    /// Passes on all that was received. Returns whether the end follows.
    pub fn receive(&mut self, mut take: impl FnMut(&[u8])) -> io::Result<bool> {
        let mut it = self.shared.contents.lock();
        let is_at_end = it.is_at_end;
        it.is_announced = false;
        if it.received.is_empty() {
            return if is_at_end { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(false) };
        }
        take(&it.received);
        self.received_us = Some(it.received_us);
        empty(&mut it.received);
        self.shared.count(&it);
        if std::mem::take(&mut it.is_full) {
            self.order(it);
        }
        Ok(is_at_end)
    }

    pub fn write(&self, bytes: &[u8]) -> io::Result<usize> {
        let mut it = self.shared.contents.lock();
        let count = bytes.len().min(UNSENT_BYTES - it.replies.len() - it.sending);
        if it.is_broken {
            return Err(io::ErrorKind::BrokenPipe.into());
        } else if count == 0 {
            it.wants_notice = true;
            return Err(io::ErrorKind::WouldBlock.into());
        }
        it.replies.extend_from_slice(&bytes[..count]);
        self.shared.count(&it);
        self.order(it);
        Ok(count)
    }

    /// Whether the socket has taken all replies, or never will. If not, a notice will follow.
    pub fn is_flushed(&self) -> bool {
        let mut it = self.shared.contents.lock();
        let is_flushed = it.replies.len() + it.sending == 0;
        it.wants_notice |= !is_flushed;
        is_flushed
    }

    /// Whether replies wait for the thread rather than for the client. Then a notice will follow.
    pub fn is_catching_up(&self) -> bool {
        let mut it = self.shared.contents.lock();
        let is_behind = it.replies.len() + it.sending > 0 && !it.is_blocked;
        it.wants_notice |= is_behind;
        is_behind
    }

    pub fn finish(&self) {
        let mut it = self.shared.contents.lock();
        it.finishes = true;
        self.order(it);
    }
}

impl Drop for Pipe {
    fn drop(&mut self) {
        let mut it = self.shared.contents.lock();
        it.is_dropped = true;
        self.order(it);
    }
}
