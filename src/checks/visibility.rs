//! How soon after its acknowledgement is a write seen?
//!
//! ```text
//!     W ├────┤
//!            ◄────── after ──────►
//!                                R ├──►   W or something newer: fresh
//! ```
//!
//! That share of fresh reads over time is the t-visibility of Bailis et al., "Probabilistically
//! Bounded Staleness for Practical Partial Quorums", VLDB 2012.

use crate::history::{History, Operation, Outcome};
use crate::register::{Read, Register};
use rayon::prelude::*;
use std::ops::Range;

/// A read, and the newest write that was acknowledged before it began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seen {
    /// From the acknowledgement until the read began.
    pub after_us: u64,
    /// Whether the read shows this write, or one that is not older.
    pub is_fresh: bool,
}

/// The reads that began within some time and followed a write of their key, by the time since then.
/// What was loaded before the history is none.
pub fn measure(history: &History, within_us: Range<u64>) -> Vec<Seen> {
    let of_key = |operations| of_key(operations, history.keeps_siblings, &within_us);
    let mut all: Vec<Seen> = history.keys().flat_map_iter(of_key).collect();
    all.par_sort_unstable();
    all
}

fn of_key(operations: &[Operation], keeps_siblings: bool, within_us: &Range<u64>) -> Vec<Seen> {
    let Some(register) = Register::new(operations, keeps_siblings) else { return Vec::new() };
    let is_done = |it: &&Operation| it.writes() && it.outcome == Outcome::Done && it.ended_us > 0;
    // In the order of their invocation: the last of them is the newest.
    let writes: Vec<&Operation> = operations.iter().filter(is_done).collect();
    let is_measured = |read: &Read| within_us.contains(&read.operation.invoked_us);
    let seen = register.reads().filter(is_measured).filter_map(|read| {
        let read_us = read.operation.invoked_us;
        let begun = writes.partition_point(|write| write.invoked_us < read_us);
        let newest = writes[..begun].iter().rfind(|write| write.ended_us < read_us)?;
        let is_fresh = read.span.ended >= Some(newest.invoked_us);
        Some(Seen { after_us: read_us - newest.ended_us, is_fresh })
    });
    seen.collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::tests::{read, write};

    fn seen(operations: &[Operation]) -> Vec<(u64, bool)> {
        let history = History::new(operations.to_vec()).unwrap();
        measure(&history, 0..u64::MAX).iter().map(|seen| (seen.after_us, seen.is_fresh)).collect()
    }

    #[test]
    fn a_read_is_held_against_the_newest_write_before_it() {
        let writes = [write(1, 10, 20), write(2, 30, 50)];
        let seen = |read| seen(&[writes[0], writes[1], read]);
        assert_eq!(seen(read(1, 25, 26)), [(5, true)]);
        assert_eq!(seen(read(1, 60, 61)), [(10, false)]);
        assert_eq!(seen(read(2, 60, 61)), [(10, true)]);
        // The second write was not acknowledged yet. Who sees it is as fresh as can be.
        assert_eq!(seen(read(1, 40, 41)), [(20, true)]);
        assert_eq!(seen(read(2, 40, 41)), [(20, true)]);
        assert_eq!(seen(read(0, 5, 6)), []);
    }

    #[test]
    fn what_was_loaded_or_may_not_be_done_is_no_write_to_see() {
        assert_eq!(seen(&[write(1, 0, 0), read(1, 5, 6)]), []);
        let unknown = write(2, 10, 20).with(Outcome::Unknown);
        assert_eq!(seen(&[write(1, 1, 2), unknown, read(1, 30, 31)]), [(28, true)]);
        assert_eq!(seen(&[write(1, 1, 2), unknown, read(2, 30, 31)]), [(28, true)]);
    }
}
