//! The memory budget, `limits.buffer_mib`. Each use may hold as much as remains free (Choudhury and
//! Hahne, 1998). One use alone gets half of the budget, and some is always left for the others.

use quorate_config::Limits;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// What memory is used for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Room {
    /// Open HTTP and gRPC calls, with their small bodies.
    Calls,
    LargeBodies,
    /// What HTTP/2 buffers for clients that stall.
    Backlogs,
    /// Partial requests and unread replies of sessions.
    Sessions,
    /// The same for Redis connections.
    Redis,
    /// Probes, and the first frames of peers.
    Reserve,
}

pub const ROOMS: usize = Room::Reserve as usize + 1;

/// A connection may hold one such part of the budget in replies.
const REPLIES_PART: usize = 4;
/// While its room is scarce, it may hold this many bytes.
pub const FEW_REPLIES_BYTES: usize = 1 << 20;

pub struct Memory {
    pub limit: usize,
    held: [AtomicUsize; ROOMS],
    /// A moving average. Only the driver changes it.
    reply_bytes: AtomicUsize,
}

/// A part of the budget, until it is dropped.
pub struct Share {
    memory: Arc<Memory>,
    room: Room,
    bytes: usize,
}

impl Default for Memory {
    fn default() -> Memory {
        Memory::new(Limits::default().buffer_mib)
    }
}

impl Memory {
    pub fn new(mib: usize) -> Memory {
        let (held, reply_bytes) = Default::default();
        Memory { limit: mib.saturating_mul(1 << 20), held, reply_bytes }
    }

    /// What the next read will probably return. Its size is known only once it has been read.
    #[inline]
    pub fn reply_bytes(&self) -> usize {
        self.reply_bytes.load(Relaxed)
    }

    /// Until it has seen some values, a node expects them to have this size.
    #[must_use]
    pub fn expecting(self, bytes: usize) -> Memory {
        Memory { reply_bytes: bytes.into(), ..self }
    }

    /// The most that one connection may hold in replies.
    pub fn share_bytes(&self) -> usize {
        self.limit / REPLIES_PART
    }

    /// A value of this size was read or written.
    #[inline]
    pub fn note_value(&self, bytes: usize) {
        let before = self.reply_bytes();
        self.reply_bytes.store(before - before / 8 + bytes / 8, Relaxed);
    }

    /// Counts bytes, whether or not they fit.
    pub fn hold(self: &Arc<Self>, room: Room, bytes: usize) -> Share {
        self.held[room as usize].fetch_add(bytes, Relaxed);
        Share { memory: Arc::clone(self), room, bytes }
    }

    pub fn is_exceeded(&self, room: Room) -> bool {
        self.held[room as usize].load(Relaxed) > self.free()
    }

    /// Whether a connection that holds so many bytes may get more. Those that hold many wait or
    /// are refused well before any connection must be closed.
    #[inline]
    pub fn allows_more(&self, room: Room, held: usize) -> bool {
        held <= FEW_REPLIES_BYTES
            || held <= self.share_bytes()
                && self.held[room as usize].load(Relaxed) <= self.free() / 2
    }

    fn free(&self) -> usize {
        self.limit.saturating_sub(self.held.iter().map(|it| it.load(Relaxed)).sum())
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        self.memory.held[self.room as usize].fetch_sub(self.bytes, Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn under_pressure_only_modest_connections_get_further_values() {
        let memory = Arc::new(Memory::new(64));
        let served = || [1, 8, 17].map(|mib| memory.allows_more(Room::Redis, mib << 20));
        assert_eq!(served(), [true, true, false]);
        let _share = memory.hold(Room::Redis, 24 << 20);
        assert_eq!((served(), memory.is_exceeded(Room::Redis)), ([true, false, false], false));
    }

    #[test]
    fn clients_share_one_limit_and_cannot_take_the_reserve() {
        let memory = Arc::new(Memory::new(64));
        let take = |room| Some(memory.hold(room, 1 << 20)).filter(|_| !memory.is_exceeded(room));
        let fill = |room| Vec::from_iter(std::iter::from_fn(|| take(room)));
        let rooms = [Room::Calls, Room::LargeBodies, Room::Backlogs, Room::Sessions, Room::Reserve];
        assert_eq!(rooms.map(fill).map(|it| it.len()), [32, 16, 8, 4, 2]);
        assert_eq!(fill(Room::Sessions).len(), 32, "all was given back");
    }
}
