//! A scrub reads all records of this node, so that damage on its disk is met.
//!
//! Anti-entropy compares summaries in memory, and reads nothing while they are equal. A scrub does
//! nothing with what it reads. The shell reports a read that fails, like any other.

use crate::step_context::StepContext;
use crate::{Effect, Ticket, storage};
use bytes::Bytes;

/// The ticket of its scans.
pub const SCRUB: Ticket = 5;

#[derive(Default)]
pub(crate) struct Scrub {
    /// The last storage key that was read. None: there is no scrub.
    after: Option<Bytes>,
    is_scanning: bool,
}

impl Scrub {
    /// One that has not ended goes on.
    pub fn begin(&mut self) {
        self.after.get_or_insert(storage::all_records().0);
    }

    pub fn is_running(&self) -> bool {
        self.after.is_some()
    }

    /// Reads the next records, at the pace of a node that has just started.
    pub fn go_on(&mut self, ctx: &mut StepContext) {
        let Some(after) = self.after.clone().filter(|_| !self.is_scanning) else { return };
        self.is_scanning = true;
        let until = storage::all_records().1;
        ctx.out.push(Effect::Scan { ticket: SCRUB, after, until, limit: 4_096, bytes: 4 << 20 });
    }

    /// It ends after the last record, or at the first damage.
    pub fn found(&mut self, records: Result<Vec<(Bytes, Bytes)>, String>) {
        self.is_scanning = false;
        self.after = records.unwrap_or_default().pop().map(|(key, _)| key);
    }
}
