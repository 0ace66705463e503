//! Which messages of a request the shell may delay a little.

use super::{Coordinator, Pending, Read};
use quorate_api::{Message, RequestId};
use quorate_strategies::NodeId;

/// A read of a minority may see a write only when its last replica has it. For so long after one,
/// that replica counts as needed.
const MINORITY_US: u64 = 10_000_000;

impl Coordinator {
    #[inline]
    pub(super) fn note_level(&mut self, read: &Read, now_us: u64) {
        if read.is_of_minority() {
            self.needs_all_until_us = now_us + MINORITY_US;
        }
    }

    /// The request of a write's message, if nothing waits for this receiver.
    pub fn can_do_without(&self, to: NodeId, message: &Message, now_us: u64) -> Option<RequestId> {
        let Message::Merge { request, .. } = message else { return None };
        let Pending::Write(write) = self.pending.get(request.id)? else { return None };
        (now_us >= self.needs_all_until_us && write.can_do_without(to)).then_some(request.id)
    }

    pub fn is_waiting(&self, id: RequestId) -> bool {
        self.pending.get(id).is_some_and(Pending::is_waiting)
    }
}
