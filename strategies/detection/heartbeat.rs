//! Fixed timeouts. A peer is suspect after a short silence, and down after a longer one.
//!
//! The verdict depends only on the time since the last heartbeat, so it is easy to predict. But the
//! timeouts must be long enough for the slowest network in which the cluster will run.
//! `phi_accrual` learns them instead.
//!
//! # Caveats
//!
//! Lost heartbeats cause mistakes. Suppose that heartbeats are sent every η, a share p of them is
//! lost, and the timeout is k·η. If k − 1 heartbeats in a row are lost, and the next one is a
//! little late, a live peer is taken for dead. This happens about once in 2η/pᵏ⁻¹.

use super::{Detector, Verdict};
use crate::registry::within;
use crate::{Entry, Invalid, Settings, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Detector> = Entry {
    name: "heartbeat",
    about: "fixed timeouts: predictable, but must be set for the worst expected network delay",
    paper: "Chandra and Toueg, JACM 43(2), 1996; Chen, Toueg and Aguilera, IEEE ToC 51(5), 2002",
    schema: of::<Timeouts>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Detector>, Invalid> {
    let timeouts = read::<Timeouts>(settings)?;
    let Timeouts { interval_ms, suspect_after_ms, down_after_ms } = timeouts;
    for (setting, found, highest) in [
        ("down_after_ms", down_after_ms, 86_400_000),
        ("suspect_after_ms", suspect_after_ms, down_after_ms),
    ] {
        if found < interval_ms {
            let allowed = format!("{interval_ms} to {highest}, or less with a lower `interval_ms`");
            return Err(Invalid::setting(setting, found, allowed));
        }
        within(setting, found, interval_ms, highest)?;
    }
    Ok(Box::new(Heartbeat { timeouts, last_us: None }))
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Timeouts {
    /// Expected time between heartbeats: the unit of the suspicion score.
    #[schemars(range(min = 1, max = 3_600_000))]
    interval_ms: u64,
    /// Silence after which a peer is suspect; at least `interval_ms`.
    #[schemars(range(min = 1, max = 86_400_000))]
    suspect_after_ms: u64,
    /// Silence after which a peer is down; at least `suspect_after_ms`.
    #[schemars(range(min = 1, max = 86_400_000))]
    down_after_ms: u64,
}

impl Default for Timeouts {
    /// At one heartbeat in a second and 1 % of them lost: 2.5 s to detect a crash on average, and
    /// about one mistake in five hours per peer.
    fn default() -> Self {
        Timeouts { interval_ms: 1_000, suspect_after_ms: 2_000, down_after_ms: 3_000 }
    }
}

struct Heartbeat {
    timeouts: Timeouts,
    last_us: Option<u64>,
}

impl Detector for Heartbeat {
    fn heard(&mut self, now_us: u64) {
        self.last_us = Some(now_us);
    }

    /// The score of a suspect peer is its silence, measured in heartbeat intervals.
    fn verdict(&self, now_us: u64) -> Verdict {
        let Some(last_us) = self.last_us else {
            return Verdict::Down;
        };
        let silence_us = now_us.saturating_sub(last_us);
        if silence_us < self.timeouts.suspect_after_ms * 1_000 {
            Verdict::Up
        } else if silence_us < self.timeouts.down_after_ms * 1_000 {
            Verdict::Suspect(silence_us as f64 / (self.timeouts.interval_ms * 1_000) as f64)
        } else {
            Verdict::Down
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn the_verdict_changes_exactly_at_the_timeouts() {
        let mut detector = build(&ENTRY.defaults()).unwrap();
        assert_eq!(detector.verdict(0), Verdict::Down);
        detector.heard(5_000_000);
        assert_eq!(detector.verdict(6_999_999), Verdict::Up);
        assert_eq!(detector.verdict(7_000_000), Verdict::Suspect(2.0));
        assert_eq!(detector.verdict(8_000_000), Verdict::Down);
    }

    #[test]
    fn a_peer_cannot_be_suspect_after_it_is_down() {
        let mut settings = ENTRY.defaults();
        settings["suspect_after_ms"] = 4_000.into();
        let error = build(&settings).err().unwrap();
        let message = "setting `suspect_after_ms` is 4000; allowed: 1000 to 3000";
        assert_eq!(error.to_string(), message);
    }
}
