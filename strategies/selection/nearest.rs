//! As `local_first`, but a replica comes later if another one is clearly nearer.
//!
//! The distance is the shortest recent round trip. Load hardly changes it, so coordinators do not
//! rush from one replica to the next, and a replica that is never asked is measured all the same.

use super::local_first::{LocalFirst, standing};
use super::{Candidate, Occasion, Selector};
use crate::{Entry, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Selector> = Entry {
    name: "nearest",
    about: "the replicas with the shortest round trips; among equals, it batches reads",
    paper: "MongoDB's read preference `nearest`, with its latency window",
    schema: of::<Settings>,
    build: |settings| Ok(Box::new(Nearest(read(settings)?, LocalFirst::default()))),
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// Replicas count as equally near if their round trips differ by at most this, plus a quarter
    /// of the shorter one.
    #[schemars(range(min = 0, max = 60_000_000))]
    window_us: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { window_us: 1_000 }
    }
}

struct Nearest(Settings, LocalFirst);

impl Selector for Nearest {
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        let measured = candidates.iter().filter_map(|it| Some((standing(it), it.round_trip_us?)));
        let near = |(_, us): (_, u64)| us.saturating_add(us / 4 + self.0.window_us);
        let limit_us = measured.min().map_or(u64::MAX, near);
        // A peer of unknown distance is taken to be near only in the own data centre.
        let is_far = |it: &Candidate| it.round_trip_us.map_or(it.is_remote, |us| us > limit_us);
        self.1.choose_near(occasion.now_us, candidates, is_far)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeId;

    fn peer(id: u64, us: u64) -> Candidate {
        Candidate { round_trip_us: Some(us), ..Candidate::new(NodeId(id)) }
    }

    #[test]
    fn only_a_clear_difference_breaks_a_batch() {
        let mut it = Nearest(Settings::default(), LocalFirst::default());
        let mut choose = |now_us, all: &[Candidate]| it.choose(Occasion::new(now_us, 3, 0), all);
        assert_eq!(choose(0, &[peer(1, 900), peer(2, 100)]), 0);
        assert_eq!(choose(1_999, &[peer(2, 100), peer(1, 900)]), 1);
        assert_eq!(choose(1_999, &[peer(2, 100), peer(1, 1_200)]), 0);
        assert_eq!(choose(9_000, &[peer(1, 48_000), peer(2, 40_000)]), 0);
        assert_eq!(choose(99_000, &[peer(1, 40_000), peer(2, 10_000)]), 1);
        let slow = Candidate { is_slow: true, ..peer(3, 100) };
        assert_eq!(choose(999_000, &[slow, peer(1, 40_000), peer(2, 10_000)]), 2);
    }
}
