//! Closes an epoch that somebody has begun to decide.
//!
//! A proposer may die, or miss the answers. A value that a minority has accepted would then be
//! carried out by the next change, months later. But most of the committee have promised before any
//! has accepted. So whoever has promised, and hears of no result, proposes that all stays as it is.
//! That either finds the value, or overrules it for ever. A read would not overrule it.

use super::topology::{ClusterState, SYSTEM_PREFIX, epoch_key};
use super::{Effect, Node, Now, Ticket};
use bytes::Bytes;
use quorate_api::Message;

/// The ticket with which a node that starts loads its own copy of the next epoch.
pub(super) const NEXT_EPOCH: Ticket = 6;

/// In place of a time: that copy is not loaded yet.
const UNKNOWN_US: u64 = u64::MAX;

impl Node {
    /// An earlier incarnation may have promised.
    pub(super) fn load_next_epoch(&mut self, out: &mut Vec<Effect>) {
        self.undecided_us = Some(UNKNOWN_US);
        let key = self.routing.storage_key(&epoch_key(self.routing.epoch() + 1));
        out.push(Effect::Load { ticket: NEXT_EPOCH, key, expires_us: u64::MAX });
    }

    pub(super) fn loaded_next(&mut self, now: Now, found: Result<Option<Bytes>, String>) {
        self.undecided_us.take_if(|us| *us == UNKNOWN_US);
        // What cannot be read may be a promise.
        if found != Ok(None) {
            self.await_epoch(now);
        }
    }

    /// Whether this node may have promised something for the next epoch. None: it cannot tell yet.
    pub(super) fn is_undecided(&self) -> Option<bool> {
        (self.undecided_us != Some(UNKNOWN_US)).then_some(self.undecided_us.is_some())
    }

    pub(super) fn notice_proposal(&mut self, now: Now, message: &Message) {
        if let Message::Prepare { request, .. } | Message::Accept { request, .. } = message
            && request.key.starts_with(SYSTEM_PREFIX)
            && request.key == epoch_key(self.routing.epoch() + 1)
        {
            self.await_epoch(now);
        }
    }

    /// All ranges have moved. The member that should propose the end may reach too few others.
    pub(super) fn await_end(&mut self, now: Now) {
        let decides = self.routing.owners(SYSTEM_PREFIX).contains(&self.settings.id);
        if decides && self.undecided_us.is_none() {
            self.await_epoch(now);
        }
    }

    /// Gives the latest proposal its time. The members wait for unequal times.
    fn await_epoch(&mut self, now: Now) {
        let quarter_us = u64::from(self.settings.timing.write_timeout_ms) * 250;
        self.undecided_us = Some(now.mono_us + quarter_us * (4 + self.settings.id.0 % 5));
    }

    /// What to propose, if that time is over.
    pub(super) fn overdue_epoch(&mut self, now: Now) -> Option<ClusterState> {
        self.undecided_us.filter(|us| *us <= now.mono_us)?;
        self.await_epoch(now);
        Some(ClusterState { epoch: self.routing.epoch() + 1, ..self.cluster_state() })
    }
}
