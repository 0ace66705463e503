//! Faults of a process: it is paused, ended or slowed down.

use super::node::Node;
use super::{Span, Trouble};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pause {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Time of the first pause.
    #[serde(default, alias = "first_at_s")]
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration.
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: f64,
    /// Time between the starts of pauses. Default: one pause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: Option<f64>,
    /// Maximum random delay of each pause. `measure: [detection]` requires at least one heartbeat
    /// interval, so that pauses are not in phase with heartbeats.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 86_400))]
    pub jitter_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Kill {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Time of the first kill.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Time from each kill to the restart. Default: no restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub restart_after_s: Option<f64>,
    /// Time between kills. Default: one kill.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: Option<f64>,
    /// Maximum delay of each kill. Delays are evenly spaced over this range from a random offset.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 86_400))]
    pub jitter_s: f64,
    /// Restart with an empty disk. The fault lasts until the node has recovered its data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loses_disk: bool,
    /// Simulate a power failure: all unsynced writes are lost.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loses_power: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CpuTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Fraction of time that the process may run.
    #[schemars(range(min = 0.01, max = 0.99))]
    pub share: f64,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

fn is_zero(number: &f64) -> bool {
    *number == 0.0
}

/// A sequence with this step, modulo 1, leaves no gap and no heap (Weyl 1916): the golden ratio.
const EVENLY: f64 = 0.618_033_988_749_894_9;

impl Pause {
    /// A kill that has the same times.
    pub fn as_kill(&self) -> Kill {
        let Pause { node, every_s, for_s, at_s, jitter_s } = *self;
        let restart_after_s = Some(for_s);
        Kill {
            node,
            at_s,
            restart_after_s,
            every_s,
            jitter_s,
            loses_disk: false,
            loses_power: false,
        }
    }
}

impl Kill {
    /// When it is killed, in seconds since the measured phase of `measure_s` began.
    pub fn times_s(self, measure_s: f64, seed: u64) -> impl Iterator<Item = f64> {
        let (first, every, jitter_s) = (self.at_s, self.every_s, self.jitter_s);
        let drawn = SplitMix64::seed_from_u64(seed ^ u64::from(*self.node.numbers().start()))
            .random::<f64>();
        let late_s = move |n: u32| jitter_s * (drawn + f64::from(n) * EVENLY).fract();
        let kills = if every.is_some() { u32::MAX } else { 1 };
        let times =
            (0..kills).map(move |n| first + f64::from(n) * every.unwrap_or_default() + late_s(n));
        times.take_while(move |at_s| *at_s < measure_s)
    }
}

impl Trouble for Pause {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        self.node.to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, Some(self.for_s))
    }

    fn spans(&self, measure_s: f64, seed: u64) -> Vec<Span> {
        let starts = self.as_kill().times_s(measure_s, seed);
        starts.map(|at_s| (at_s, Some((at_s + self.for_s).min(measure_s)))).collect()
    }

    fn process(&self) -> Option<Node> {
        Some(self.node)
    }

    fn may_silence(&self, _: u16, from: u16, to: u16) -> bool {
        self.node.separates(from, to)
    }
}

impl Trouble for Kill {
    fn last_begin_s(&self) -> f64 {
        self.every_s.map_or(self.at_s + self.jitter_s, |_| f64::MAX)
    }

    fn loses_disk(&self) -> bool {
        self.loses_disk
    }

    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        self.node.to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, self.restart_after_s)
    }

    fn spans(&self, measure_s: f64, seed: u64) -> Vec<Span> {
        let start = |at_s: f64| self.restart_after_s.map(|after_s| at_s + after_s);
        let times = self.times_s(measure_s, seed);
        times.map(|at_s| (at_s, start(at_s).filter(|end_s| *end_s < measure_s))).collect()
    }

    fn process(&self) -> Option<Node> {
        Some(self.node)
    }

    fn moves_data(&self) -> bool {
        self.loses_disk
    }

    fn may_silence(&self, _: u16, from: u16, to: u16) -> bool {
        self.node.separates(from, to)
    }
}

impl Trouble for CpuTrouble {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        self.node.to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, self.for_s)
    }

    fn process(&self) -> Option<Node> {
        Some(self.node)
    }

    fn may_silence(&self, _: u16, from: u16, to: u16) -> bool {
        self.node.separates(from, to)
    }
}
