//! Which ranges are due for a scrub.
//!
//! Anti-entropy compares summaries in memory, and reads nothing while they are equal. A scrub reads
//! the records, so it meets damage, and corrects a summary that has drifted from the disk. The
//! shell reports a read that fails, like any other.
//!
//! The periodic one follows the wall clock, like a hand that goes round the ring once in each
//! interval. So it needs no state, and restarts do not set it back. The hands of the nodes differ.

use super::RecordSummary;
use crate::Settings;
use quorate_strategies::Token;
use quorate_strategies::partitioning::TokenRange;
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64;

#[derive(Default)]
pub(super) struct Scrub {
    /// Positions among the ranges of the summary.
    pub due: BTreeSet<usize>,
    /// An operator waits for the end, or for the first damage.
    pub is_ordered: bool,
    /// Where the hand was at the last look, counting whole rounds in the upper half.
    hand: Option<u128>,
}

impl Scrub {
    /// The node has other ranges now. Those that overlap a due one are due.
    pub fn follow(&mut self, old: &[TokenRange], new: &[TokenRange]) {
        let overlapping = |at: &usize| {
            let first = new.partition_point(|it| it.end < old[*at].start);
            first..new.partition_point(|it| it.start <= old[*at].end)
        };
        self.due = self.due.iter().flat_map(overlapping).collect();
        self.is_ordered &= !self.due.is_empty();
    }

    pub fn finish(&mut self, range: usize) {
        self.due.remove(&range);
        self.is_ordered &= !self.due.is_empty();
    }
}

impl RecordSummary {
    /// An operator asks for a scrub of all ranges. One that has not ended goes on.
    pub fn order_scrub(&mut self) {
        if !self.scrub.is_ordered {
            self.scrub.due = (0..self.bounds.len()).collect();
            self.scrub.is_ordered = !self.bounds.is_empty();
            self.pass.iter_mut().for_each(|it| it.next_us = 0);
            self.review_journal();
        }
    }

    pub fn is_scrubbing_on_order(&self) -> bool {
        self.scrub.is_ordered
    }

    /// Makes the ranges due whose starts the hand has passed.
    pub fn advance_scrub(&mut self, settings: &Settings, wall_us: u64) {
        let interval_us = u128::from(settings.timing.scrub_interval_s) * 1_000_000;
        let Some(turned) = (u128::from(wall_us) << 64).checked_div(interval_us) else { return };
        let hand = turned + u128::from(xxh3_64(&settings.id.0.to_le_bytes()));
        let Some(before) = self.scrub.hand.replace(hand).filter(|it| *it < hand) else { return };
        let count = self.bounds.len();
        let passed = |hand: u128| {
            let in_round = self.bounds.partition_point(|it| it.start <= Token(hand as u64));
            (hand >> 64) * count as u128 + in_round as u128
        };
        let ranges = (passed(before)..passed(hand)).take(count);
        let before = self.scrub.due.len();
        self.scrub.due.extend(ranges.map(|number| (number % count as u128) as usize));
        if self.scrub.due.len() > before {
            self.review_journal();
        }
    }
}
