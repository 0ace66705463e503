//! Hedged requests: as `nearest`, but a read asks a further replica once it has waited for longer
//! than most answers take. At the 95th percentile, that adds about 5 % of requests.
//!
//! # Caveats
//!
//! * The percentile is of the answers of all replicas together, the coordinator's own included.
//! * The request to the first replica is not cancelled.

use super::{Candidate, Occasion, Plan, Selector, nearest};
use crate::{Entry, Metric, NodeId, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

pub(super) const ENTRY: Entry<dyn Selector> = Entry {
    name: "hedged",
    about: "as `nearest`, but hedges at a percentile of the latency; shortens the tail, adds reads",
    paper: "Dean and Barroso, CACM 56(2), 2013, without cancelling the slower request",
    schema: of::<Settings>,
    build: |settings| {
        let first = (nearest::ENTRY.build)(&nearest::ENTRY.defaults())?;
        let (latest_us, unused, delay_us) = Default::default();
        Ok(Box::new(Hedged { settings: read(settings)?, first, latest_us, unused, delay_us }))
    },
};

const DELAY: Metric =
    Metric::gauge("hedge_delay_ms", "The wait after which a read asks a further replica")
        .in_unit("ms");

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// A read hedges once it has waited for longer than this percentage of the answers took.
    #[schemars(range(min = 1, max = 100))]
    percentile: f64,
    /// Number of latest answers that count. The delay is computed anew after each tenth of them.
    #[schemars(range(min = 10, max = 1_000_000))]
    window: usize,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { percentile: 95.0, window: 1_000 }
    }
}

struct Hedged {
    settings: Settings,
    /// Chooses the replicas.
    first: Box<dyn Selector>,
    latest_us: VecDeque<u64>,
    /// So many of them have come since the delay was computed.
    unused: usize,
    delay_us: Option<u64>,
}

impl Selector for Hedged {
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        self.first.choose(occasion, candidates)
    }

    fn plan(&mut self, _: Occasion, _: &[Candidate]) -> Plan {
        self.delay_us.map_or_else(Plan::default, |us| Plan::default().hedging_after(us))
    }

    fn observes(&self) -> bool {
        true
    }

    fn needs_feedback(&self) -> bool {
        false
    }

    fn ended(&mut self, _: NodeId, _: u64, took_us: u64) {
        if self.latest_us.len() == self.settings.window {
            self.latest_us.pop_front();
        }
        self.latest_us.push_back(took_us);
        self.unused += 1;
        if self.unused >= self.settings.window / 10 {
            let mut all = Vec::from_iter(self.latest_us.iter().copied());
            let rank = (self.settings.percentile * all.len() as f64 / 100.0).ceil() as usize;
            // An answer that takes exactly as long is in time.
            let delay_us = all.select_nth_unstable(rank - 1).1.saturating_add(1);
            DELAY.record(delay_us as f64 / 1e3);
            (self.unused, self.delay_us) = (0, Some(delay_us));
        }
    }

    fn metrics(&self) -> &'static [Metric] {
        &[DELAY]
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn the_delay_follows_the_percentile_of_the_latest_answers() {
        let mut it = (ENTRY.build)(&ENTRY.defaults()).unwrap();
        let mut delay_after = |took_us: std::ops::RangeInclusive<u64>| {
            took_us.rev().for_each(|us| it.ended(NodeId(1), 0, us));
            it.plan(Occasion::new(0, 3, 0), &[]).hedge_us
        };
        assert_eq!(delay_after(2..=100), None, "too few answers");
        assert_eq!(delay_after(1..=1), Some(96));
        assert_eq!(delay_after(5_001..=6_000), Some(5_951));
        assert_eq!(delay_after(1..=1_000), Some(951));
    }
}
