//! Recounts the replica's queues for the audit.

use super::{Load, Replica};
use crate::context::Balance;

impl Replica {
    pub fn balances(&self) -> [Balance; 6] {
        let mut queued = Vec::from_iter(self.latches.values().flat_map(|it| &it.waiting));
        let mut listed = 0;
        for load in self.loads.values() {
            match load {
                Load::Change { first, .. } => queued.push(first),
                Load::List { request, .. } => listed += request.bytes as usize,
                _ => {}
            }
        }
        let saves = || self.saves.open.values();
        let latched = saves().filter(|it| self.latches.contains_key(&it.key)).count();
        [
            ("queued changes", self.queued, queued.len()),
            ("queued bytes", self.queued_bytes, queued.iter().map(|it| it.job.bytes()).sum()),
            ("bytes being listed", self.listing_bytes, listed),
            ("unsaved bytes", self.saves.bytes, saves().map(|it| it.bytes).sum()),
            ("rewritten bytes", self.saves.rewritten, saves().map(|it| it.again).sum()),
            ("saves of latches", self.latches.values().map(|it| it.saves).sum(), latched),
        ]
    }
}
