//! What waits for one socket, already encoded.
//!
//! ```text
//!   push_urgent ─► [h]              ◄┐
//!   push ────────► [m m m m] [m m]  ◄┴─ next: one frame, as soon as the socket takes it
//! ```
//!
//! No timer delays a frame: the next one grows while the last one is being sent. Urgent items are
//! few and small. They go first, and there is always room for them, so that no amount of data makes
//! a living node look dead. Small items go with them if much waits, so that on a narrow link large
//! values do not make all requests time out.

use quorate_wire::Codec;
use quorate_wire::frame::{Batch, Kind};
use std::collections::VecDeque;

/// A frame is cut at this many bytes. What is urgent waits for at most one of the others.
const FRAME_BYTES: usize = 1 << 20;

/// A frame for a peer is cut earlier. To make room for a second block would copy the first.
const PEER_FRAME_BYTES: usize = 192 << 10;

/// The memory of a larger frame is not used again.
const KEPT_BYTES: usize = 64 << 10;

pub struct Outbox {
    kind: Kind,
    urgent: Batch,
    /// Oldest first. The last one grows.
    batches: VecDeque<Batch>,
    /// Of `batches`.
    bytes: usize,
    /// Memory of a frame that was sent.
    spare: Batch,
    /// The last frame was an urgent one, so it is the turn of the others.
    was_urgent: bool,
}

impl Outbox {
    pub fn new(kind: Kind) -> Outbox {
        let (urgent, batches, spare) = (Batch::new(kind), VecDeque::new(), Batch::default());
        Outbox { kind, urgent, batches, bytes: 0, spare, was_urgent: false }
    }

    /// What waits, besides that which is urgent.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn all_bytes(&self) -> usize {
        self.bytes + self.urgent.len()
    }

    pub fn frames(&self) -> usize {
        self.batches.len()
    }

    pub fn push(&mut self, item: &impl Codec) {
        let most = if self.kind == Kind::Messages { PEER_FRAME_BYTES } else { FRAME_BYTES };
        let grows = |last: &Batch| !last.is_sealed() && last.len() < most;
        if !self.batches.back().is_some_and(grows) {
            let mut next = std::mem::take(&mut self.spare);
            next.begin(self.kind);
            self.bytes += next.len();
            self.batches.push_back(next);
        }
        if let Some(last) = self.batches.back_mut() {
            let before = last.len();
            last.push(item);
            self.bytes += last.len() - before;
        }
    }

    /// The item may overtake those that wait.
    pub fn push_small(&mut self, item: &impl Codec) {
        match self.bytes > FRAME_BYTES && self.urgent.len() < FRAME_BYTES / 4 {
            true => self.urgent.push(item),
            false => self.push(item),
        }
    }

    pub fn push_urgent(&mut self, item: &impl Codec) {
        self.urgent.push(item);
    }

    /// Adds a frame that is complete.
    pub fn push_frame(&mut self, frame: Batch) {
        self.bytes += frame.len();
        self.batches.push_back(frame);
    }

    /// Replaces a frame that was sent by the next one. False: nothing waits.
    pub fn next(&mut self, frame: &mut Batch) -> bool {
        if frame.len() > KEPT_BYTES {
            *frame = Batch::default();
        }
        // What is urgent rides with a frame that leaves anyway.
        if let Some(next) =
            self.batches.front_mut().filter(|it| !it.is_sealed() && it.len() < KEPT_BYTES)
        {
            self.bytes += next.prepend(&mut self.urgent);
        }
        self.was_urgent = !self.urgent.is_empty() && (!self.was_urgent || self.batches.is_empty());
        let next = if !self.was_urgent {
            let Some(next) = self.batches.pop_front() else { return false };
            self.bytes -= next.len();
            next
        } else {
            std::mem::replace(&mut self.urgent, Batch::new(self.kind))
        };
        self.spare = std::mem::replace(frame, next);
        true
    }

    /// Gives back the memory that it keeps for the next frame.
    pub fn shrink(&mut self) {
        self.spare = Batch::default();
    }

    pub fn is_empty(&self) -> bool {
        self.urgent.is_empty() && self.batches.is_empty()
    }

    /// Drops everything, and returns how many items that were.
    pub fn clear(&mut self) -> u64 {
        let count = self.batches.drain(..).map(|batch| batch.items()).sum::<u64>();
        self.bytes = 0;
        count + std::mem::replace(&mut self.urgent, Batch::new(self.kind)).items()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The numbers of items in all frames that wait.
    fn frames(outbox: &mut Outbox) -> Vec<u64> {
        let mut frame = Batch::default();
        std::iter::from_fn(|| outbox.next(&mut frame).then(|| frame.items())).collect()
    }

    #[test]
    fn everything_that_waits_is_one_frame_and_what_is_urgent_goes_first() {
        let mut outbox = Outbox::new(Kind::Replies);
        (0..5u64).for_each(|item| outbox.push(&item));
        outbox.push_urgent(&7u64);
        let (mut frame, mut expected) = (Batch::default(), Batch::new(Kind::Replies));
        [7u64, 0, 1, 2, 3, 4].iter().for_each(|item| expected.push(item));
        assert!(outbox.next(&mut frame));
        assert_eq!((frame.bytes(), frame.items()), (expected.bytes(), 6));
        outbox.push(&"x".repeat(KEPT_BYTES));
        (0..2u64).for_each(|item| outbox.push_urgent(&item));
        assert_eq!(frames(&mut outbox), [2, 1], "it does not wait for a large frame");
        assert_eq!((outbox.bytes(), outbox.is_empty()), (0, true));
    }

    #[test]
    fn small_items_overtake_large_ones_and_do_not_starve_them() {
        let (mut outbox, mut frame) = (Outbox::new(Kind::Replies), Batch::default());
        (0..8).for_each(|_| outbox.push(&"x".repeat(FRAME_BYTES)));
        let is_small = [(); 4].map(|()| {
            outbox.push_small(&7u64);
            outbox.next(&mut frame) && frame.len() < KEPT_BYTES
        });
        assert_eq!(is_small, [true, false, true, false]);
    }

    #[test]
    fn a_frame_is_cut_at_its_limit() {
        let mut outbox = Outbox::new(Kind::Replies);
        let half = "x".repeat(FRAME_BYTES / 2);
        (0..5).for_each(|_| outbox.push(&half));
        assert!(outbox.bytes() > 2 * FRAME_BYTES);
        assert_eq!(frames(&mut outbox), [2, 2, 1]);
        outbox.push(&half);
        outbox.push_urgent(&7u64);
        assert_eq!((outbox.clear(), outbox.bytes()), (2, 0));
    }
}
