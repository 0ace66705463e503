//! Finishes a change of the members that nobody follows any more.
//!
//! A proposer may die, or miss the answers. So whoever has accepted a value for the next epoch, and
//! hears no more of it, reads the key. Otherwise the next change would carry it out, months later.

use super::topology::{SYSTEM_PREFIX, epoch_key};
use super::{Effect, Node, Now, Ticket};
use bytes::Bytes;
use quorate_api::Message;

/// The ticket with which a node that starts loads its own copy of the next epoch.
pub(super) const NEXT_EPOCH: Ticket = 6;

impl Node {
    /// An earlier incarnation may have accepted a value for the next epoch.
    pub(super) fn load_next_epoch(&self, out: &mut Vec<Effect>) {
        let key = self.routing.storage_key(&self.next_epoch_key());
        out.push(Effect::Load { ticket: NEXT_EPOCH, key, expires_us: u64::MAX });
    }

    pub(super) fn loaded_next(&mut self, now: Now, found: Result<Option<Bytes>, String>) {
        if found != Ok(None) {
            self.doubt_next_epoch(now);
        }
    }

    pub(super) fn notice_proposal(&mut self, now: Now, message: &Message) {
        if let Message::Accept { request, record, .. } = message
            && request.key.starts_with(SYSTEM_PREFIX)
            && request.key == self.next_epoch_key()
            && record.ends_at_ms().is_none()
        {
            self.doubt_next_epoch(now);
        }
    }

    pub(super) fn next_epoch_key(&self) -> Bytes {
        epoch_key(self.routing.epoch() + 1)
    }

    /// The next epoch may have been decided. If nobody tells so in time, this node reads it.
    pub(super) fn doubt_next_epoch(&mut self, now: Now) {
        let timeout_us = u64::from(self.settings.timing.write_timeout_ms) * 1_000;
        self.undecided_us.get_or_insert(now.mono_us + timeout_us);
    }
}
