//! The model of PBS: how soon after its acknowledgement is a write seen, given how long messages
//! take?
//!
//! Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums" (VLDB 2012),
//! section 3. A coordinator sends a write to all replicas (W) and waits for the first
//! acknowledgements (A). Another one sends a read to all replicas (R) and returns the newest of the
//! first answers (S).
//!
//! ```text
//!   write  ──W──► replica ──A──► acknowledged ·············· t ············· read ──R──► replica
//!
//!   The read sees the write if one of the first replicas to answer had it: acked + t + R ≥ W.
//! ```
//!
//! Each round draws all messages of one write and one read. So a prediction is exact up to chance,
//! for any distribution of delays.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * Messages are independent. On a link where one packet holds up the next they are not.
//! * Nobody else reads or writes the key. Read repair makes replicas fresh sooner.
//! * A replica needs no time. That of a disk would have to be added to W.

use quorate_faults::MessageKind;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Whom a request waits for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Quorum {
    /// Copies of a key.
    pub n: usize,
    pub r: usize,
    pub w: usize,
    /// The probability that a coordinator has a copy itself, which no message must reach.
    pub local: f64,
}

/// What the model expects. All times are in microseconds and ascending.
#[derive(Clone, Debug)]
pub struct Prediction {
    /// When a read must begin to see the write; negative: before its acknowledgement.
    visible_us: Vec<f64>,
    pub read_us: Vec<f64>,
    pub write_us: Vec<f64>,
}

pub type Random = Xoshiro256PlusPlus;

/// The messages of a write, and those of a read.
pub const KINDS: [[MessageKind; 2]; 2] =
    [[MessageKind::Write, MessageKind::Ack], [MessageKind::Read, MessageKind::Answer]];

/// Their delays, there and back, for each replica.
pub type Round = [Vec<(f64, f64)>; 2];

/// [`play`] on links that are all alike. `delay` draws how long a message takes.
pub fn predict(
    quorum: Quorum,
    rounds: usize,
    seed: u64,
    delay: impl Fn(MessageKind, &mut Random) -> f64,
) -> Prediction {
    let Quorum { n, local, .. } = quorum;
    // There and back, for each replica.
    let messages = |there: MessageKind, back: MessageKind, random: &mut Random| {
        let own = (random.random::<f64>() < local).then(|| random.random_range(0..n));
        let both = |replica| match own == Some(replica) {
            true => (0.0, 0.0),
            false => (delay(there, random), delay(back, random)),
        };
        (0..n).map(both).collect::<Vec<(f64, f64)>>()
    };
    play(quorum, rounds, seed, |random| KINDS.map(|[there, back]| messages(there, back, random)))
}

/// Plays `rounds` writes, each followed by one read.
pub fn play(
    quorum: Quorum,
    rounds: usize,
    seed: u64,
    round: impl Fn(&mut Random) -> Round,
) -> Prediction {
    let (Quorum { r, w, .. }, mut random) = (quorum, Random::seed_from_u64(seed));
    let mut prediction = Prediction { visible_us: vec![], read_us: vec![], write_us: vec![] };
    for _ in 0..rounds {
        let [writes, reads] = round(&mut random);
        let mut acks: Vec<f64> = writes.iter().map(|(there, back)| there + back).collect();
        acks.sort_by(f64::total_cmp);
        let acked_us = acks[w - 1];
        let answer =
            |(replica, (there, back)): (usize, &(f64, f64))| (there + back, *there, replica);
        let mut answers: Vec<(f64, f64, usize)> = reads.iter().enumerate().map(answer).collect();
        answers.sort_by(|a, b| a.0.total_cmp(&b.0));
        let visible = answers[..r].iter().map(|(_, there, replica)| writes[*replica].0 - there);
        prediction.visible_us.push(visible.fold(f64::INFINITY, f64::min) - acked_us);
        prediction.read_us.push(answers[r - 1].0);
        prediction.write_us.push(acked_us);
    }
    let Prediction { visible_us, read_us, write_us } = &mut prediction;
    [visible_us, read_us, write_us].into_iter().for_each(|all| all.sort_by(f64::total_cmp));
    prediction
}

impl Prediction {
    /// The share of reads that see the write if they begin so long after its acknowledgement.
    pub fn fresh(&self, after_us: f64) -> f64 {
        let fresh = self.visible_us.partition_point(|visible_us| *visible_us <= after_us);
        fresh as f64 / self.visible_us.len() as f64
    }

    /// How long after its acknowledgement this share of reads sees the write: t-visibility.
    pub fn visible_us(&self, share: f64) -> f64 {
        quantile(&self.visible_us, share).max(0.0)
    }
}

/// The smallest value that this share of the ascending values does not exceed.
pub fn quantile(sorted: &[f64], share: f64) -> f64 {
    let place = (share * sorted.len() as f64).ceil() as usize;
    sorted.get(place.max(1) - 1).copied().unwrap_or(f64::NAN)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_faults::Delay;

    fn of(delays: &str, r: usize, w: usize, rounds: usize) -> Prediction {
        let delays: Delay = delays.parse().unwrap();
        let quorum = Quorum { n: 3, r, w, local: 0.0 };
        predict(quorum, rounds, 1, |kind, random| delays.sample(kind, random) as f64)
    }

    fn is_near(found: f64, published: f64, tolerance: f64) {
        assert!((found - published).abs() <= tolerance, "{found}, but published {published}");
    }

    /// The paper's t-visibility at 99.9 % is from fewer rounds: a longer run finds 52 for 45.5 ms,
    /// 14.2 for 13.6 ms, and 1.96 for 1.85 ms.
    #[test]
    fn it_finds_what_the_paper_published() {
        let disk = of("lnkd_disk", 1, 1, 200_000);
        is_near(disk.fresh(0.0), 0.439, 0.005);
        is_near(disk.fresh(10_000.0), 0.925, 0.005);
        is_near(disk.visible_us(0.999), 51_500.0, 6_000.0);
        is_near(quantile(&disk.read_us, 0.999), 660.0, 20.0);
        is_near(quantile(&disk.write_us, 0.999), 10_990.0, 400.0);
        let two_reads = of("lnkd_disk", 2, 1, 200_000);
        is_near(two_reads.visible_us(0.999), 14_200.0, 1_000.0);
        is_near(quantile(&two_reads.read_us, 0.999), 1_630.0, 60.0);
        let ssd = of("lnkd_ssd", 1, 1, 200_000);
        is_near(ssd.fresh(0.0), 0.974, 0.003);
        is_near(ssd.visible_us(0.999), 1_960.0, 170.0);
    }

    #[test]
    fn quorums_that_overlap_are_always_fresh() {
        for (r, w) in [(2, 2), (1, 3), (3, 1)] {
            let prediction = of("lnkd_disk", r, w, 10_000);
            assert_eq!((prediction.fresh(0.0), prediction.visible_us(0.999)), (1.0, 0.0));
        }
    }

    /// With W = R = 1 the coordinator's own copy acknowledges at once, and the reader's own answers
    /// at once: they are the same one time in three.
    #[test]
    fn a_coordinator_reaches_its_own_copy_at_once() {
        let quorum = Quorum { n: 3, r: 1, w: 1, local: 1.0 };
        let prediction = predict(quorum, 100_000, 1, |_, _| 1_000.0);
        is_near(prediction.fresh(0.0), 1.0 / 3.0, 0.01);
        assert_eq!(prediction.fresh(1_000.0), 1.0);
        assert_eq!(prediction.write_us[99_999], 0.0);
    }
}
