//! How long messages between nodes took: what the model of PBS needs to predict stale reads.
//!
//! Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums" (VLDB 2012),
//! tell four messages apart: a write on its way to a replica (W), its acknowledgement (A), a read
//! (R) and its answer (S).
//!
//! The header of a batch says when it left by the wall clock of its sender. So the difference
//! between two wall clocks counts as delay. On one machine there is none.

use quorate_api::Message;

/// Buckets in each power of two. With 4 of them, predictions are off by up to 0.003.
const PARTS: usize = 4;
/// The first bucket takes all delays below 2^4 µs.
const FIRST_POWER: u32 = 4;
/// The last one takes all from 2^25 µs on, which is 34 s.
const LAST_POWER: u32 = 25;
const BUCKETS: usize = (LAST_POWER - FIRST_POWER) as usize * PARTS + 2;

/// Delays of messages that a node has received from others, by what they are for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delays {
    pub writes: DelayHistogram,
    pub acks: DelayHistogram,
    pub reads: DelayHistogram,
    pub answers: DelayHistogram,
}

impl Delays {
    pub(crate) fn record(&mut self, message: &Message, delay_us: u64) {
        let kind = match message {
            Message::Apply { .. } | Message::Merge { .. } | Message::Relay { .. } => {
                &mut self.writes
            }
            Message::Applied { .. } | Message::Stored { .. } => &mut self.acks,
            Message::Read { .. } => &mut self.reads,
            Message::Found { .. } => &mut self.answers,
            _ => return,
        };
        kind.record(delay_us);
    }

    /// All of them, each with its name.
    pub fn named(&self) -> [(&'static str, &DelayHistogram); 4] {
        let Delays { writes, acks, reads, answers } = self;
        [("write", writes), ("ack", acks), ("read", reads), ("answer", answers)]
    }
}

/// Delays in microseconds, in buckets that are a quarter of their lower end wide at most.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DelayHistogram {
    counts: [u64; BUCKETS],
    pub sum_us: u64,
}

impl Default for DelayHistogram {
    fn default() -> Self {
        DelayHistogram { counts: [0; BUCKETS], sum_us: 0 }
    }
}

impl DelayHistogram {
    fn record(&mut self, delay_us: u64) {
        let power = delay_us.checked_ilog2().unwrap_or(0);
        let bucket = match power {
            ..FIRST_POWER => 0,
            LAST_POWER.. => BUCKETS - 1,
            _ => {
                let part = (delay_us >> (power - 2)) as usize % PARTS;
                (power - FIRST_POWER) as usize * PARTS + part + 1
            }
        };
        self.counts[bucket] += 1;
        self.sum_us = self.sum_us.saturating_add(delay_us);
    }

    /// The upper end of each bucket in microseconds, and how many delays lie below it and not below
    /// the one before. The last one has no end.
    pub fn buckets(&self) -> impl Iterator<Item = (f64, u64)> + '_ {
        let end = |bucket: usize| match bucket {
            _ if bucket == BUCKETS - 1 => f64::INFINITY,
            _ => {
                let (power, part) = (bucket / PARTS, bucket % PARTS);
                ((PARTS + part) << (power + FIRST_POWER as usize)) as f64 / PARTS as f64
            }
        };
        self.counts.iter().enumerate().map(move |(bucket, count)| (end(bucket), *count))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_delay_lies_below_the_end_of_its_bucket_and_not_far_below() {
        for delay_us in (0..5_000).chain([1 << 20, (1 << 25) - 1, 1 << 25, u64::MAX]) {
            let mut histogram = DelayHistogram::default();
            histogram.record(delay_us);
            let mut begin = 0.0;
            for (end, count) in histogram.buckets() {
                let is_inside = (begin..end).contains(&(delay_us as f64));
                assert_eq!(count, u64::from(is_inside), "{delay_us} from {begin} to {end}");
                assert!(begin < 16.0 || end <= 1.25 * begin || end.is_infinite());
                begin = end;
            }
        }
    }
}
