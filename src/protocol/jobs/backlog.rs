//! Estimates how many notes are due, so that a pass through a billion of them is worth its cost.
//!
//! A pass counts all notes, and each note that is saved afterwards is added. One that replaces
//! another counts twice, which only makes the next pass earlier.

use std::collections::BTreeMap;

/// A pass is worth it once this part of the notes, or of their records' bytes, is due. Each note is
/// due twice, so it is read about 14 times, however long its TTL is.
const WORTHWHILE_PART: u64 = 7;

/// A due time is rounded up by at most this part of the time until then.
const PRECISION: u64 = 16;

/// A number of notes, and the bytes of their records.
type Sum = [u64; 2];

#[derive(Default)]
pub(crate) struct Backlog {
    all: Sum,
    due: Sum,
    /// By the time at which they are due, in milliseconds since 1970.
    later: BTreeMap<u64, Sum>,
}

fn add(sum: &mut Sum, more: Sum) {
    *sum = [0, 1].map(|at| sum[at].saturating_add(more[at]));
}

impl Backlog {
    pub fn notes(&self) -> u64 {
        self.all[0]
    }

    pub fn due_bytes(&self) -> u64 {
        self.due[1]
    }

    /// There is one more note, of a record of this size.
    pub fn count(&mut self, bytes: u64) {
        add(&mut self.all, [1, bytes]);
    }

    /// There is one less.
    pub fn discount(&mut self, bytes: u64) {
        self.all = [self.all[0].saturating_sub(1), self.all[1].saturating_sub(bytes)];
    }

    /// So many notes will be due then. A key's first owner does the work for all its owners.
    pub fn expect(&mut self, now_ms: u64, due_ms: u64, notes: u64, bytes: u64) {
        let step_ms = 1 << (due_ms.saturating_sub(now_ms) / PRECISION).max(1).ilog2();
        let at_ms = due_ms.div_ceil(step_ms).saturating_mul(step_ms);
        add(self.later.entry(at_ms).or_default(), [notes, notes.saturating_mul(bytes)]);
    }

    pub fn advance(&mut self, now_ms: u64) {
        while let Some(first) = self.later.first_entry().filter(|it| *it.key() <= now_ms) {
            add(&mut self.due, first.remove());
        }
    }

    pub fn is_worth_a_pass(&self) -> bool {
        (0..2).any(|at| self.due[at] > self.all[at] / WORTHWHILE_PART)
    }
}
