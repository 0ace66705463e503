//! Which client waits for which reply.
//!
//! A tag consists of a slot and a count of the slot's uses, so that a late reply to an earlier use
//! is recognised.
//!
//! Equal reads share one reply if all of them have arrived before any replica was read. A later
//! read must not join: a write may have been acknowledged in between. Where a round has
//! no time to copy a large reply for all, the rest is read again, within the usual timeout.

use crate::inbox::Kind;
use bytes::Bytes;
use quorate_api::trace::Step;
use quorate_api::{Operation, Reply, Request};
use quorate_protocol::ClientTag;
use quorate_redis::ClientId;
use quorate_wire::TracedReply;
use tokio::sync::oneshot;
use xxhash_rust::xxh3::xxh3_64;

/// So many different reads can be joined at a time.
const JOINABLE: usize = 32;

/// So many steps of a request are kept: the first ones and the latest.
const STEPS: usize = 64;

/// Where a reply goes.
pub enum Waiter {
    /// A client's stream, and the tag under which the client knows the request.
    Session { session: ClientId, tag: u64, is_write: bool },
    /// A Redis command.
    Redis(quorate_redis::Ticket),
    /// A single call.
    Call(oneshot::Sender<TracedReply>),
    /// An operator's order.
    Once(oneshot::Sender<Reply>),
}

/// The fields of a request are slices of its frame, and keep all of that in memory. They are copied
/// if the frame is large, or if many requests wait.
pub fn detach(mut request: Request, frame_bytes: usize, waiting: usize) -> Request {
    if frame_bytes > 256 << 10 || waiting > 1_024 {
        fields(&mut request).for_each(|field| *field = Bytes::copy_from_slice(field));
        if let Operation::Restore(record) = &mut request.operation {
            *record = record.detached();
        }
    }
    request
}

fn fields(request: &mut Request) -> impl Iterator<Item = &mut Bytes> {
    let mut bounds = None;
    let operation = match &mut request.operation {
        Operation::Guarded(guarded) => &mut guarded.operation,
        plain => plain,
    };
    let of_put = match operation {
        Operation::Put { value, content_type, .. } => [Some(value), Some(content_type)],
        Operation::Scan(scan) => {
            bounds = Some([&mut scan.start, &mut scan.end]);
            [Some(&mut scan.prefix), Some(&mut scan.cursor)]
        }
        Operation::Atomic(atomic) => atomic.operands_mut(),
        _ => [None, None],
    };
    let own = of_put.into_iter().flatten().chain(bounds.into_iter().flatten());
    own.chain([&mut request.key]).chain(&mut request.context)
}

pub struct Pending {
    pub waiter: Waiter,
    pub kind: Kind,
    /// For a scan, its prefix.
    pub key: Bytes,
    /// Of the key, value and context of a write.
    pub bytes: usize,
    /// Monotonic time at which the request was taken.
    pub since_us: u64,
}

#[derive(Default)]
pub struct Waiting {
    slots: Vec<Slot>,
    free: Vec<u32>,
    bytes: usize,
    /// Reads for which no replica was read yet: the hash of the key, the request, the last tag.
    joinable: Vec<(u64, Request, ClientTag)>,
}

#[derive(Default)]
struct Slot {
    /// The read that gets the same reply.
    follower: Option<(ClientTag, Request)>,
    uses: u32,
    pending: Option<Pending>,
    steps: Vec<Step>,
}

impl Waiting {
    /// The tag under which the node will answer.
    pub fn insert(&mut self, pending: Pending) -> ClientTag {
        let index = self.free.pop().unwrap_or_else(|| {
            self.slots.push(Slot::default());
            (self.slots.len() - 1) as u32
        });
        let slot = &mut self.slots[index as usize];
        slot.uses = slot.uses.wrapping_add(1);
        self.bytes += pending.bytes;
        (slot.pending, slot.follower) = (Some(pending), None);
        slot.steps.clear();
        slot.steps.shrink_to(STEPS / 8);
        (u64::from(slot.uses) << 32) | u64::from(index)
    }

    /// Lets a read wait for the reply of an equal one. Returns it if there is none.
    pub fn join(&mut self, tag: ClientTag, read: Request) -> Option<Request> {
        let hash = xxh3_64(&read.key);
        let equal =
            self.joinable.iter_mut().find(|(known, other, _)| *known == hash && *other == read);
        if let Some((.., last)) = equal {
            self.slots[std::mem::replace(last, tag) as u32 as usize].follower = Some((tag, read));
            return None;
        }
        if self.joinable.len() < JOINABLE {
            self.joinable.push((hash, read.clone(), tag));
        }
        Some(read)
    }

    /// Must be called before any effect of the node is carried out.
    pub fn end_joining(&mut self) {
        self.joinable.clear();
    }

    /// Who gets the same reply as the tag that was just removed.
    pub fn follower(&mut self, tag: ClientTag) -> Option<(ClientTag, Request)> {
        self.slots[tag as u32 as usize].follower.take()
    }

    /// Who waits under this tag; nobody the second time.
    pub fn remove(&mut self, tag: ClientTag) -> Option<Pending> {
        let index = tag as u32;
        let slot = self.slots.get_mut(index as usize)?;
        if slot.uses != (tag >> 32) as u32 {
            return None;
        }
        let pending = slot.pending.take()?;
        self.bytes -= pending.bytes;
        self.free.push(index);
        Some(pending)
    }

    /// Keeps a step of a request that still waits.
    pub fn note(&mut self, tag: ClientTag, step: Step) {
        let slot = self.slots.get_mut(tag as u32 as usize);
        let Some(slot) = slot.filter(|it| it.uses == (tag >> 32) as u32) else { return };
        if slot.steps.len() == STEPS {
            slot.steps.remove(STEPS / 4);
        }
        slot.steps.push(step);
    }

    /// Those of a request, until its slot is used again.
    pub fn steps(&self, tag: ClientTag) -> &[Step] {
        &self.slots[tag as u32 as usize].steps
    }

    /// Of all writes that wait.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn len(&self) -> usize {
        self.slots.len() - self.free.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn pending(tag: u64) -> Pending {
        let waiter = Waiter::Session { session: ClientId::default(), tag, is_write: false };
        Pending { waiter, kind: Kind::Put, key: Bytes::new(), bytes: 10, since_us: 0 }
    }

    #[test]
    fn a_tag_is_answered_once_and_its_slot_is_used_again() {
        let mut waiting = Waiting::default();
        let first = waiting.insert(pending(7));
        assert!(matches!(waiting.remove(first).unwrap().waiter, Waiter::Session { tag: 7, .. }));
        assert!(waiting.remove(first).is_none());
        let second = waiting.insert(pending(8));
        assert_eq!(second as u32, first as u32);
        assert!(waiting.remove(first).is_none(), "a late reply finds nobody");
        assert_eq!((waiting.len(), waiting.bytes()), (1, 10));
        assert!(waiting.remove(second).is_some());
        assert!(waiting.is_empty() && waiting.bytes() == 0);
        assert!(waiting.remove(u64::MAX).is_none());
    }
}
