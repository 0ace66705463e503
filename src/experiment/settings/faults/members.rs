//! Changes of the members, and rebalances. Each lasts until its data has moved.

use super::node::Node;
use super::{Span, Trouble};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Join {
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Leave {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Start time; postponed until any earlier membership change has finished.
    #[schemars(range(min = 0))]
    pub at_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Rebalance {
    /// When the measurement starts; postponed until all members are up and at rest.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// How long the members count their requests.
    #[serde(default = "one_second")]
    #[schemars(range(min = 0, max = 3_600))]
    pub window_s: f64,
}

fn one_second() -> f64 {
    1.0
}

impl Trouble for Rebalance {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        Vec::new()
    }

    fn target(&self) -> String {
        "all".to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, None)
    }

    fn spans(&self, _: f64, _: u64) -> Vec<Span> {
        vec![(self.at_s, None)]
    }

    fn moves_data(&self) -> bool {
        true
    }

    fn may_silence(&self, _: u16, _: u16, _: u16) -> bool {
        false
    }
}

impl Trouble for Join {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        Vec::new()
    }

    fn target(&self) -> String {
        "new node".to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, None)
    }

    fn spans(&self, _: f64, _: u64) -> Vec<Span> {
        vec![(self.at_s, None)]
    }

    fn moves_data(&self) -> bool {
        true
    }

    fn may_silence(&self, _: u16, _: u16, _: u16) -> bool {
        false
    }
}

impl Trouble for Leave {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        self.node.to_string()
    }

    fn process(&self) -> Option<Node> {
        Some(self.node)
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, None)
    }

    fn spans(&self, _: f64, _: u64) -> Vec<Span> {
        vec![(self.at_s, None)]
    }

    fn moves_data(&self) -> bool {
        true
    }

    fn may_silence(&self, _: u16, _: u16, _: u16) -> bool {
        false
    }
}
