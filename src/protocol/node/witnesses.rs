//! Asks the peers about what this node cannot know itself: whether its disk has gone back, and
//! whether a step of its clock was right.

use crate::cluster::storage::SYSTEM_PREFIX;
use crate::{Effect, Node, Now, Space};
use quorate_api::Header;

impl Node {
    /// Call it for each batch, before its messages.
    #[inline]
    pub(super) fn check_echo(&mut self, now: Now, header: &Header, out: &mut Vec<Effect>) {
        if self.witnesses.echoed(header.from, header.heard.mark) {
            self.witnesses.start_over();
            self.receiver.has_gone_back(&self.routing, &self.settings, now, out);
            if !self.witnesses.is_waiting() {
                // They may count on what this disk has answered.
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.end_requests(&mut ctx, |key| !key.starts_with(SYSTEM_PREFIX), |_| true);
            }
        }
    }

    pub(super) fn end_wait(&mut self, now: Now, out: &mut Vec<Effect>) {
        let watchers = self.membership.watchers().filter(|id| !self.settings.removed.contains(id));
        for (from, sender, request) in self.witnesses.end_wait(now, watchers) {
            self.message(now, from, sender, request, out);
        }
    }

    /// Tells the watchers this node's mark, and saves theirs, if that is due.
    pub(super) fn exchange_marks(&mut self, now: Now, out: &mut Vec<Effect>) {
        let (membership, is_ending) = (&self.membership, self.membership.has_stopped());
        let interval_us = u64::from(self.settings.timing.heartbeat_interval_ms) * 1_000;
        let live = membership.watchers().filter(|id| membership.health(*id).is_alive());
        self.witnesses.tell((now, if is_ending { 0 } else { interval_us }), live, out);
        if self.replica.space == Space::Enough && !self.replica.read_only {
            self.witnesses.keep(now, is_ending, out);
        }
    }

    pub(super) fn ask_for_time(&mut self, now: Now, out: &mut Vec<Effect>) {
        let (membership, grace_ms) = (&self.membership, self.settings.timing.grace_ms());
        let live = membership.watchers().filter(|id| membership.health(*id).is_alive());
        self.passed_time.steps.ask((now, u64::from(grace_ms) * 1_000), live, out);
    }
}
