//! Finds stale reads: had the returned value been overwritten before the read began?
//!
//! A read is **stale** if a newer write was acknowledged before the read began. A write is newer if
//! it began after the returned one had ended. A regular register forbids this (Lamport, "On
//! interprocess communication", 1986, part II).
//!
//! ```text
//!     V ├───┤
//!              W ├────┤
//!                     ◄──────► age
//!                             R ├──► V      stale: V ended before W began, and W before R
//! ```
//!
//! Of all newer writes, the one that was acknowledged first tells how old the value was.

use crate::end_state::increments;
use crate::finding::{Finding, Settings};
use crate::history::{Action, History, Operation, Outcome, Value};
use crate::register::{Read, Register, Span};
use crate::violation::Violation;
use rayon::prelude::*;
use std::ops::Range;

/// By how much a read was stale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stale {
    /// When the read began.
    pub at_us: u64,
    /// From the first acknowledgement of a newer write until the read began.
    pub age_us: u64,
    /// Acknowledged writes that were newer.
    pub versions: u64,
}

/// The reads of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reads {
    pub fresh: u64,
    pub stale: Vec<Stale>,
}

/// Checks that no read is stale.
pub fn check(operations: &[Operation], settings: &Settings) -> Finding {
    let Some(register) = Register::new(operations, settings.keeps_siblings) else {
        return Finding::default();
    };
    let writes = Writes::new(operations);
    let mut finding = Finding::default();
    for read in register.reads() {
        let was_written = !register.candidates(&read).is_empty();
        finding.judge(was_written && writes.staleness(&read).is_none(), || {
            let newer = writes.first_after(read.span).map(|write| write.place);
            let places = register.source(&read).into_iter().chain(newer).chain([read.place]);
            let reason = match register.candidates(&read) {
                [] => "nobody had written this value",
                _ => "the value had been overwritten",
            };
            Violation::new(reason, operations, places)
        });
    }
    finding
}

/// Measures the staleness of all reads that began in `within_us`.
pub fn measure(history: &History, within_us: Range<u64>) -> Reads {
    let of_key = |operations: &[Operation]| {
        let mut reads = Reads::default();
        let Some(register) = Register::new(operations, history.keeps_siblings) else {
            return of_counter(operations, &within_us);
        };
        let writes = Writes::new(operations);
        let is_measured = |read: &Read| within_us.contains(&read.operation.invoked_us);
        for read in register.reads().filter(is_measured) {
            match writes.staleness(&read) {
                Some(stale) => reads.stale.push(stale),
                None => reads.fresh += 1,
            }
        }
        reads
    };
    history.keys().map(of_key).reduce(Reads::default, |mut all, mut other| {
        all.fresh += other.fresh;
        all.stale.append(&mut other.stale);
        all
    })
}

/// The read of a counter that only grows is stale if it is below what was acknowledged before.
fn of_counter(operations: &[Operation], within_us: &Range<u64>) -> Reads {
    let mut reads = Reads::default();
    let growing = increments(operations).filter(|all| all.iter().all(|(_, by)| *by >= 0));
    let Some(mut sums) = growing else { return reads };
    sums.retain(|(write, _)| write.outcome == Outcome::Done);
    sums.sort_unstable_by_key(|(write, _)| write.ended_us);
    for index in 1..sums.len() {
        sums[index].1 = sums[index].1.saturating_add(sums[index - 1].1);
    }
    let is_measured =
        |it: &&Operation| it.outcome == Outcome::Done && within_us.contains(&it.invoked_us);
    for read in operations.iter().filter(is_measured) {
        let (Action::Read(Value(number)), at_us) = (read.action, read.invoked_us) else { continue };
        let due = &sums[..sums.partition_point(|(write, _)| write.ended_us < at_us)];
        let missed = &due[due.partition_point(|(_, sum)| *sum <= number.cast_signed())..];
        let versions = missed.len() as u64;
        match missed.first() {
            Some((it, _)) => {
                reads.stale.push(Stale { at_us, age_us: at_us - it.ended_us, versions })
            }
            None => reads.fresh += 1,
        }
    }
    reads
}

/// The acknowledged writes of a key, in the order of their invocation.
struct Writes(Vec<Write>);

struct Write {
    place: usize,
    began_us: u64,
    ended_us: u64,
    /// The latest end of all up to this one.
    latest_end_us: u64,
    /// The index of the write that was acknowledged first, among this one and all later ones.
    first_done: usize,
}

impl Writes {
    fn new(operations: &[Operation]) -> Writes {
        let is_done = |it: &Operation| it.writes() && it.outcome == Outcome::Done;
        let done = operations.iter().enumerate().filter(|(_, it)| is_done(it));
        let mut latest_end_us = 0;
        let mut writes: Vec<Write> = done
            .enumerate()
            .map(|(index, (place, &Operation { invoked_us: began_us, ended_us, .. }))| {
                latest_end_us = ended_us.max(latest_end_us);
                Write { place, began_us, ended_us, latest_end_us, first_done: index }
            })
            .collect();
        for index in (1..writes.len()).rev() {
            let (this, next) = (writes[index - 1].first_done, writes[index].first_done);
            if writes[next].ended_us < writes[this].ended_us {
                writes[index - 1].first_done = next;
            }
        }
        Writes(writes)
    }

    /// The first acknowledged write that is newer than the one with this span.
    fn first_after(&self, span: Span) -> Option<&Write> {
        let newer = self.0.partition_point(|write| Some(write.began_us) <= span.ended);
        self.0.get(newer).map(|write| &self.0[write.first_done])
    }

    fn staleness(&self, read: &Read) -> Option<Stale> {
        let read_us = read.operation.invoked_us;
        let overwritten_us = self.first_after(read.span)?.ended_us;
        if overwritten_us >= read_us {
            return None;
        }
        let newer = self.0.partition_point(|write| Some(write.began_us) <= read.span.ended);
        let begun = self.0.partition_point(|write| write.began_us < read_us);
        // Writes that were still open when the read began are near the end of the list.
        let open = self.0[newer..begun].iter().rev();
        let open = open.take_while(|write| write.latest_end_us >= read_us);
        let open = open.filter(|write| write.ended_us >= read_us).count();
        let (age_us, versions) = (read_us - overwritten_us, (begun - newer - open) as u64);
        Some(Stale { at_us: read_us, age_us, versions })
    }
}
