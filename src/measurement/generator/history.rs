//! Keeps the history of a trial for the judges: 64 bytes for each operation.
//!
//! ```text
//!   operation on record 130 ─► group 130 % 64 = 2 ─► [0][1][2]…[63]
//!                                                             └── forgotten first, when there are
//!                                                                 too many operations
//! ```
//!
//! Every key is judged alone. So a history that grows too long forgets some keys, and stays whole
//! for the others.

use super::cart;
use parking_lot::Mutex;
use quorate_api::{Operation as Ask, Reply};
use quorate_checks::{Action, Operation, Outcome, Value};
use quorate_experiment::plan::carts;
use quorate_strategies::conflict::Answer;
use quorate_workloads::values::{LOADER, Stamp};
use quorate_workloads::{Verdict, check};
use std::collections::BTreeSet;

/// A write in flight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Write {
    action: Action,
    /// Of a read-modify-write.
    is_update: bool,
    began_ns: u64,
}

impl Write {
    /// None for a read, and for a value that does not name its writer: what comes of it cannot be
    /// judged.
    pub fn new(key: &[u8], operation: &Ask, is_update: bool, now_ns: u64) -> Option<Write> {
        let action = match operation {
            Ask::Put { value, .. } => Action::Write(written(key, value)?),
            Ask::Delete => Action::Delete,
            Ask::Increment(by) => Action::Increment(*by),
            _ => return None,
        };
        Some(Write { action, is_update, began_ns: now_ns })
    }

    /// The second half of a read-modify-write.
    pub(super) fn update(action: Action, began_ns: u64) -> Write {
        Write { action, is_update: true, began_ns }
    }
}

/// Whose operation it was, and when it began and ended.
#[derive(Clone, Copy, Debug)]
pub struct Asked {
    /// A client is a slot of the load: its operations follow one another.
    pub client: u32,
    /// A key is known by the number of its record.
    pub record: u64,
    pub span_ns: (u64, u64),
}

impl Asked {
    /// Times are cut to microseconds, so that operations only seem closer than they were. The
    /// first one belongs to the loading, which is concurrent with nothing.
    pub fn row(self, action: Action, outcome: Outcome) -> Operation {
        let us = |ns: u64| (ns / 1_000).max(u64::from(self.client != quorate_checks::LOADER));
        let (invoked_us, ended_us) = (us(self.span_ns.0), us(self.span_ns.1));
        let (client, key) = (self.client, self.record as u32);
        let (version, is_update) = (None, false);
        Operation { client, key, action, version, is_update, invoked_us, ended_us, outcome }
    }
}

/// The most operations that are kept. Judging them takes up to 4 GiB.
const MOST: usize = 10_000_000;
/// A key belongs to one of so many groups, by the number of its record.
const GROUPS: usize = 64;

/// The operations so far.
#[derive(Debug)]
pub struct Recorded {
    groups: Mutex<Groups>,
    most: usize,
}

#[derive(Debug)]
struct Groups {
    /// The others are forgotten.
    kept: Vec<Vec<Operation>>,
    operations: usize,
}

/// What was recorded.
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct Kept {
    #[serde(with = "crate::generator::transfer")]
    pub operations: Vec<Operation>,
    /// The share of the keys that they are about. Below 1 where there were too many operations.
    pub share: f64,
}

impl Kept {
    /// Whether the operations on a record were kept.
    pub fn follows(&self, record: u64) -> bool {
        ((record as usize % GROUPS) as f64) < self.share * GROUPS as f64
    }
}

impl Default for Recorded {
    fn default() -> Self {
        Recorded::new(MOST)
    }
}

impl Recorded {
    fn new(most: usize) -> Recorded {
        let kept = (0..GROUPS).map(|_| Vec::new()).collect();
        Recorded { groups: Mutex::new(Groups { kept, operations: 0 }), most }
    }

    fn push(&self, rows: impl Iterator<Item = Operation>) {
        let mut groups = self.groups.lock();
        let Groups { kept, operations } = &mut *groups;
        for row in rows {
            let Some(group) = kept.get_mut(row.key as usize % GROUPS) else { continue };
            group.push(row);
            *operations += 1;
            if *operations > self.most {
                *operations -= kept.pop().map_or(0, |forgotten| forgotten.len());
            }
        }
    }

    /// A write has ended. Without a reply it may still be done.
    pub fn wrote(
        &self,
        (client, record): (u32, u64),
        write: Write,
        now_ns: u64,
        reply: Option<&Reply>,
    ) {
        let outcome = match reply {
            Some(Reply::Failed(failure)) if failure.outcome() == quorate_api::Outcome::NotDone => {
                Outcome::NotDone
            }
            Some(Reply::Read(_) | Reply::Written { .. } | Reply::Sum(_)) => Outcome::Done,
            Some(Reply::Failed(_)) | None => Outcome::Unknown,
        };
        let asked = Asked { client, record, span_ns: (write.began_ns, now_ns) };
        let row = asked.row(write.action, outcome);
        self.push(std::iter::once(Operation { is_update: write.is_update, ..row }));
    }

    /// A read was answered. It is left out if it returned a value that no workload wrote.
    pub fn read(&self, key: &[u8], asked: Asked, answer: &Answer) {
        let shown = answer.values.iter().map(|shown| written(key, &shown.payload.value));
        let values = if carts::is_cart(key) { cart::items(answer) } else { shown.collect() };
        let Some(values) = values else { return };
        let (first, siblings) = values.split_first().unwrap_or((&Value::NOTHING, &[]));
        let siblings = siblings.iter().map(|value| Action::Sibling(*value));
        let actions = std::iter::once(Action::Read(*first)).chain(siblings);
        self.push(actions.map(|action| asked.row(action, Outcome::Done)));
    }

    /// Ends the record.
    pub fn take(&self) -> Kept {
        let mut groups = self.groups.lock();
        let (kept, count) = (std::mem::take(&mut groups.kept), groups.operations);
        let share = kept.len() as f64 / GROUPS as f64;
        // One by one, so that no operation is there twice.
        let mut operations = Vec::with_capacity(count);
        kept.into_iter().for_each(|group| operations.extend(group));
        Kept { operations, share }
    }
}

/// The writes of the records that were there before the first operation, for the keys that the
/// history is about.
pub fn loaded(operations: &[Operation], records: u64, counts: bool) -> Vec<Operation> {
    let keys: BTreeSet<u64> = operations.iter().map(|operation| operation.key.into()).collect();
    let action = if counts { Action::Increment(1) } else { Action::Write(Value::LOADED) };
    let write = |record: u64| {
        Asked { client: quorate_checks::LOADER, record, span_ns: (0, 0) }.row(action, Outcome::Done)
    };
    keys.range(..records).copied().map(write).collect()
}

/// What stands for a write that takes the place of one with this value of the workload.
pub(super) fn name(key: &[u8], value: &[u8]) -> Value {
    written(key, value).unwrap_or_else(|| Value::of(value))
}

/// What stands for a value of a workload. None if it is not one, or does not belong to this key.
pub(super) fn written(key: &[u8], value: &[u8]) -> Option<Value> {
    match check(key, value) {
        Verdict::Genuine(stamp) => Some(self::value(&stamp)),
        // Too short for a workload whose history is kept: the number of a counter, or the
        // name of some tallies.
        Verdict::Unverifiable => {
            str::from_utf8(value).ok()?.parse().ok().map(i64::cast_unsigned).map(Value)
        }
        Verdict::WrongKey(_) | Verdict::Corrupt => None,
    }
}

const SEQUENCE_BITS: u32 = 40;

fn value(stamp: &Stamp) -> Value {
    match stamp.writer {
        LOADER => Value::LOADED,
        writer => Value((u64::from(writer) << SEQUENCE_BITS) + stamp.sequence + 2),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(record: u64, at_us: u64) -> Operation {
        let asked = Asked { client: 0, record, span_ns: (at_us * 1_000, at_us * 1_000) };
        asked.row(Action::Read(Value::LOADED), Outcome::Done)
    }

    #[test]
    fn the_first_operation_begins_after_the_loading() {
        let first = read(0, 0);
        assert!(loaded(&[first], 1, false)[0].ended_us < first.invoked_us);
    }

    #[test]
    fn a_history_that_is_too_long_is_whole_for_fewer_keys() {
        let recorded = Recorded::new(100);
        // Each of 128 keys once, and then key 3 fifty times more.
        recorded.push((0..128).map(|record| read(record, record)));
        recorded.push((0..50).map(|at_us| read(3, 200 + at_us)));
        let Kept { operations, share } = recorded.take();
        assert!(operations.len() <= 100 && share == 25.0 / 64.0, "{} {share}", operations.len());
        let count = |key: u32| operations.iter().filter(|it| it.key == key).count();
        assert_eq!([3, 24, 25, 64, 88, 89].map(count), [51, 1, 0, 1, 1, 0]);
    }
}
