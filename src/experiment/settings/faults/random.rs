//! The entry `random`, which planning replaces by the faults that it draws.

use super::node::Node;
use super::{Span, Trouble};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Random {
    /// Seed of the schedule.
    pub seed: u64,
    /// Mean time between the starts of faults.
    #[schemars(range(min = 0.1, max = 86_400))]
    pub mean_gap_s: f64,
    /// Fault types to choose from. Default: all that the cluster supports.
    #[serde(default)]
    pub kinds: Vec<Kind>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    Pause,
    Kill,
    Stop,
    Partition,
    Link,
    Disk,
    Clock,
    Cpu,
}

/// It does nothing itself.
impl Trouble for Random {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        Vec::new()
    }

    fn target(&self) -> String {
        String::new()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (0.0, None)
    }

    fn spans(&self, _: f64, _: u64) -> Vec<Span> {
        Vec::new()
    }

    fn may_silence(&self, _: u16, _: u16, _: u16) -> bool {
        false
    }
}
