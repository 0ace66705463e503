//! Faults of a node's clock.

use super::Trouble;
use super::node::Node;
use quorate_faults::{ClockFault, Conditions};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClockTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Wall clock offset; negative values set it behind.
    #[serde(default)]
    #[schemars(range(min = -86_400_000, max = 86_400_000))]
    pub ahead_ms: i64,
    /// Drift of the wall clock and timers in parts per million; negative values slow them. Models a
    /// faulty oscillator, not NTP slewing.
    #[serde(default)]
    #[schemars(range(min = -500_000, max = 500_000))]
    pub drift_ppm: i32,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

impl ClockTrouble {
    pub fn clock(&self) -> ClockFault {
        ClockFault { ahead_ms: self.ahead_ms, drift_ppm: self.drift_ppm }
    }
}

impl Trouble for ClockTrouble {
    fn drift_ppm(&self) -> i32 {
        self.drift_ppm
    }

    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        self.node.to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, self.for_s)
    }

    fn lacks(&self) -> Option<&'static str> {
        (self.clock() == ClockFault::default()).then_some("`ahead_ms` or `drift_ppm`")
    }

    fn impose(&self, _: u16, all: &mut [Conditions]) {
        self.node.among(all).for_each(|it| it.clock = self.clock());
    }

    fn may_silence(&self, _: u16, from: u16, to: u16) -> bool {
        self.node.separates(from, to)
    }
}
