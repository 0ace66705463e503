//! Faults of the links between nodes.

use super::Trouble;
use super::node::Node;
use quorate_faults::{Conditions, Delay, Link, LinkFault, MessageKind};
use quorate_strategies::NodeId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Partition {
    pub shape: Shape,
    /// The node used by the shapes `node`, `one_way` and `bridge`.
    #[serde(default = "first")]
    pub node: Node,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

fn first() -> Node {
    Node::Number(1)
}

/// Which links are cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Shape {
    /// Separate the first half of the nodes, rounded down, from the rest.
    Halves,
    /// Isolate one node or data centre.
    Node,
    /// Drop the outgoing messages of one node or data centre.
    OneWay,
    /// Split the cluster in two, with one node connected to both halves.
    Bridge,
    /// Connect each node only to its ring neighbours, so that each sees a different majority.
    MajorityRing,
}

impl Trouble for Partition {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        match self.shape {
            Shape::Halves => "halves".to_string(),
            Shape::Node => self.node.to_string(),
            Shape::OneWay => format!("from {}", self.node),
            Shape::Bridge => format!("bridge {}", self.node),
            Shape::MajorityRing => "ring".to_string(),
        }
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, self.for_s)
    }

    fn impose(&self, founders: u16, all: &mut [Conditions]) {
        let cut = |to| LinkFault { to, messages: None, link: Link::CUT };
        add(all, |from, to| is_cut(self, founders, from, to), cut);
    }

    fn may_silence(&self, nodes: u16, from: u16, to: u16) -> bool {
        is_cut(self, nodes, from, to)
    }

    fn cuts_off(&self, nodes: u16, from: u16, to: u16) -> bool {
        is_cut(self, nodes, from, to)
    }
}

/// Whether nothing gets from one node to another.
pub fn is_cut(partition: &Partition, nodes: u16, from: u16, to: u16) -> bool {
    let is_its = |node: u16| partition.node.contains(node);
    match partition.shape {
        Shape::Halves => (from <= nodes / 2) != (to <= nodes / 2),
        Shape::Node => is_its(from) != is_its(to),
        Shape::OneWay => is_its(from) && !is_its(to),
        Shape::Bridge => {
            let node = *partition.node.numbers().start();
            // The place among the others.
            let place = |one: u16| one - u16::from(one > node);
            let first = |one: u16| place(one) <= (nodes - 1) / 2;
            from != node && to != node && first(from) != first(to)
        }
        Shape::MajorityRing => {
            let apart = from.min(nodes).abs_diff(to.min(nodes));
            let majority = nodes / 2 + 1;
            apart.min(nodes - apart) > majority / 2
        }
    }
}

/// Without `node`, `from` and `to`: all links between nodes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkTrouble {
    /// All links of this node, in both directions. For a data centre, its external links.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<Node>,
    /// Links that begin at this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Node>,
    /// Links that end at this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<Node>,
    /// Affect only this message type. Default: all, including heartbeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub messages: Option<MessageKind>,
    /// Added one-way delay. Use a distribution for jitter.
    #[serde(default = "no_delay")]
    pub delay: Delay,
    /// Probability that a message batch is lost.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub loss: f64,
    /// Probability that a batch arrives twice.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub duplicate: f64,
    /// Probability that a batch is reordered.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub reorder: f64,
    /// A late message holds up those behind it, as in TCP.
    #[serde(default = "yes")]
    pub ordered: bool,
    /// Bandwidth per link. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub bytes_per_s: Option<u64>,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

fn no_delay() -> Delay {
    Link::PERFECT.delay
}

fn yes() -> bool {
    true
}

impl LinkTrouble {
    /// Of all links of a node, which do not suffer yet.
    pub fn of(node: Node, at_s: f64, for_s: Option<f64>) -> LinkTrouble {
        let Link { delay, loss, duplicate, ordered, reorder, bytes_per_s } = Link::PERFECT;
        let (node, from, to, messages) = (Some(node), None, None, None);
        LinkTrouble {
            node,
            from,
            to,
            messages,
            delay,
            loss,
            duplicate,
            ordered,
            reorder,
            bytes_per_s,
            at_s,
            for_s,
        }
    }

    pub fn link(&self) -> Link {
        let LinkTrouble { delay, loss, duplicate, ordered, reorder, bytes_per_s, .. } = *self;
        Link { delay, loss, duplicate, ordered, reorder, bytes_per_s }
    }
}

impl Trouble for LinkTrouble {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        let all = [("node", &mut self.node), ("from", &mut self.from), ("to", &mut self.to)];
        all.into_iter().filter_map(|(field, node)| Some((field, node.as_mut()?))).collect()
    }

    fn target(&self) -> String {
        match (self.node, self.from, self.to) {
            (Some(node), ..) => node.to_string(),
            (_, Some(from), Some(to)) => format!("{from} to {to}"),
            (_, Some(from), None) => format!("from {from}"),
            (_, None, Some(to)) => format!("to {to}"),
            (None, None, None) => "all".to_string(),
        }
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, self.for_s)
    }

    fn lacks(&self) -> Option<&'static str> {
        let any = "`delay`, `loss`, `duplicate`, `reorder` or `bytes_per_s`";
        (self.link() == Link::PERFECT).then_some(any)
    }

    fn impose(&self, _: u16, all: &mut [Conditions]) {
        let fault = |to| LinkFault { to, messages: self.messages, link: self.link() };
        add(all, |from, to| is_hit(self, from, to), fault);
    }

    fn may_silence(&self, _: u16, from: u16, to: u16) -> bool {
        is_hit(self, from, to)
    }

    fn cuts_off(&self, _: u16, from: u16, to: u16) -> bool {
        let hits_heartbeats = matches!(self.messages, None | Some(MessageKind::Other));
        hits_heartbeats && self.loss >= 1.0 && is_hit(self, from, to)
    }
}

fn is_hit(trouble: &LinkTrouble, from: u16, to: u16) -> bool {
    trouble.node.is_none_or(|node| node.contains(from) != node.contains(to))
        && trouble.from.is_none_or(|node| node.contains(from) && !node.contains(to))
        && trouble.to.is_none_or(|node| node.contains(to) && !node.contains(from))
}

/// Adds a fault to each link that it hits.
fn add(
    all: &mut [Conditions],
    hits: impl Fn(u16, u16) -> bool,
    fault: impl Fn(NodeId) -> LinkFault,
) {
    let nodes = all.len() as u16;
    for (from, conditions) in (1..).zip(all) {
        let hit = (1..=nodes).filter(|to| *to != from && hits(from, *to));
        conditions.links.extend(hit.map(|to| fault(NodeId(to.into()))));
    }
}
