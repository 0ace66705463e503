//! Connects the purges of the agreement with this node's disk.

use crate::context::StepContext;
use crate::{Effect, Input, Node, Now, Space};

impl Node {
    /// Whether its disk may still hold records that a drop or a creation has voided.
    pub fn is_purging(&self) -> bool {
        self.keyspaces.is_purging()
    }

    pub(super) fn load_purges(&mut self) {
        let all = self.epochs.agreement().map_or(&[][..], |it| &it.purges);
        let pending = self.purger.pending(all);
        // Clients keep the contexts of purged records, whose counters may be ahead of the clock.
        if pending.iter().any(|it| !self.keyspaces.purges().contains(it)) {
            self.clock.renew_actor();
        }
        self.keyspaces.set_purges(pending);
    }

    pub(super) fn go_on_purging(&mut self, now: Now, out: &mut Vec<Effect>) {
        let mut purger = std::mem::take(&mut self.purger);
        let (coordinator, replica, mut ctx) = self.split(now, out);
        let is_quiet = |ctx: &StepContext| {
            !coordinator.stand_ins.is_reading()
                && !replica.is_loading()
                && !replica.changes(|key| ctx.keyspaces.is_void(key))
        };
        purger.go_on(&mut ctx, !replica.read_only && replica.space < Space::Exhausted, is_quiet);
        self.purger = purger;
    }

    /// Handles the result of the purger's storage operation.
    pub(super) fn purged(&mut self, now: Now, result: Input, out: &mut Vec<Effect>) {
        let mut purger = std::mem::take(&mut self.purger);
        match result {
            Input::Loaded { result, .. } => purger.loaded(now.mono_us, result),
            Input::Scanned { result, .. } => purger.scanned(&mut self.split(now, out).2, result),
            Input::Saved { result: Ok(()), .. } if !self.replica.read_only => purger.saved(),
            _ => self.replica.read_only = true,
        }
        self.purger = purger;
        self.load_purges();
    }
}
