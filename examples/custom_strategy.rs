//! The whole `quorate` program with one more failure detector.
//!
//! `cargo run --example custom_strategy -- experiment examples/custom_strategy.yaml`

use quorate::strategies::detection::{Detector, Verdict};
use quorate::strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

pub fn main() -> ExitCode {
    quorate::main(quorate::Registry::new().detection(MOVING_AVERAGE))
}

const MOVING_AVERAGE: Entry<dyn Detector> = Entry {
    name: "moving_average",
    about: "a peer is down after a multiple of its average heartbeat interval",
    paper: "none: an example",
    schema: quorate::schema::of::<Settings>,
    build: |settings| Ok(Box::new(MovingAverage::new(read(settings)?))),
};

/// `list` shows the comments and ranges, and YAML files are checked against them.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// Average intervals of silence after which a peer is down.
    #[schemars(range(min = 1, max = 20))]
    intervals: f64,
    /// The average that is assumed at the start.
    #[schemars(range(min = 1, max = 60_000))]
    first_interval_ms: u32,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { intervals: 2.5, first_interval_ms: 1_000 }
    }
}

/// A node has one detector for each peer. Time is an argument, so it also runs in the simulator.
struct MovingAverage {
    intervals: f64,
    average_us: f64,
    last_us: Option<u64>,
}

impl MovingAverage {
    fn new(Settings { intervals, first_interval_ms }: Settings) -> Self {
        MovingAverage { intervals, average_us: f64::from(first_interval_ms) * 1e3, last_us: None }
    }
}

impl Detector for MovingAverage {
    fn heard(&mut self, now_us: u64) {
        if let Some(last_us) = self.last_us.replace(now_us) {
            self.average_us += (now_us.saturating_sub(last_us) as f64 - self.average_us) / 8.0;
        }
    }

    fn verdict(&self, now_us: u64) -> Verdict {
        let timeout_us = self.intervals * self.average_us;
        match self.last_us {
            Some(last_us) if now_us.saturating_sub(last_us) as f64 <= timeout_us => Verdict::Up,
            _ => Verdict::Down,
        }
    }
}

#[test]
fn it_obeys_the_laws_of_detectors() {
    let choice = quorate::strategies::Choice::from_entry(&MOVING_AVERAGE, Default::default());
    quorate::laws::detection(&choice.expect("the entry is valid"));
}
