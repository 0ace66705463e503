//! Which nodes a fault hits: by number, by data centre, or by their part in the requests for the
//! most popular key.

use crate::settings::spec::ClusterSpec;
use quorate_strategies::NodeId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::RangeInclusive;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(
    untagged,
    expecting = "invalid node; allowed: a number from 1, `owner`, `coordinator`, or a data centre \
                 such as `dc1`"
)]
pub enum Node {
    Number(#[serde(deserialize_with = "number")] u16),
    Role(Role),
    /// The same, once planning knows its number.
    #[serde(skip)]
    Acting(Role, u16),
    /// All nodes of a data centre.
    DataCenter(DataCenter),
    /// The same, once planning knows them.
    #[serde(skip)]
    Nodes {
        data_center: DataCenter,
        first: u16,
        last: u16,
    },
    /// All nodes of a data centre, by its name.
    Named(Location),
}

/// The name of a data centre.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(with = "String")]
pub struct Location {
    /// Padded with zeros, because faults are `Copy`.
    pub(crate) name: [u8; 24],
    /// Its first and last node, once planning knows them.
    pub(crate) nodes: (u16, u16),
}

impl TryFrom<String> for Location {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Location, &'static str> {
        let mut name = [0; 24];
        let used = name.get_mut(..text.len()).filter(|it| !it.is_empty());
        used.ok_or("no data centre")?.copy_from_slice(text.as_bytes());
        Ok(Location { name, nodes: (1, 0) })
    }
}

impl From<Location> for String {
    fn from(it: Location) -> String {
        String::from_utf8_lossy(&it.name).trim_end_matches('\0').to_string()
    }
}

/// `1`, or `n1` as reports write it.
fn number<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<u16, D::Error> {
    let found = serde_json::Value::deserialize(deserializer)?;
    let digits = found.as_str().and_then(|name| name.strip_prefix('n'));
    digits.unwrap_or(&found.to_string()).parse().map_err(serde::de::Error::custom)
}

/// `dc1`, `dc2` …
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(with = "String", extend("pattern" = "^dc[1-9][0-9]*$"))]
pub struct DataCenter(pub u16);

impl TryFrom<String> for DataCenter {
    type Error = &'static str;

    fn try_from(name: String) -> Result<DataCenter, &'static str> {
        let number = name.strip_prefix("dc").and_then(|number| number.parse().ok());
        number.filter(|number| *number > 0).map(DataCenter).ok_or("no data centre")
    }
}

impl From<DataCenter> for String {
    fn from(it: DataCenter) -> String {
        format!("dc{}", it.0)
    }
}

/// The part of a node in the requests for the most popular key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Its first owner.
    Owner,
    /// Another node that coordinates such requests: one without a copy, where `load.route` sends
    /// requests there, else the second owner.
    Coordinator,
}

impl Node {
    /// None for a role or a data centre: planning gives them their numbers.
    pub fn numbers(self) -> RangeInclusive<u16> {
        match self {
            Node::Number(number) | Node::Acting(_, number) => number..=number,
            Node::Nodes { first, last, .. }
            | Node::Named(Location { nodes: (first, last), .. }) => first..=last,
            Node::Role(_) | Node::DataCenter(_) => RangeInclusive::new(1, 0),
        }
    }

    /// The data centre that it names, if the cluster has it.
    pub(crate) fn center(self, cluster: &ClusterSpec) -> Option<String> {
        let mut all = cluster.centers().into_iter();
        match self {
            Node::DataCenter(DataCenter(number)) => all.nth(usize::from(number).checked_sub(1)?),
            Node::Named(location) => all.find(|it| *it == String::from(location)),
            _ => None,
        }
    }

    pub fn contains(self, number: u16) -> bool {
        self.numbers().contains(&number)
    }

    /// Whether it has the one node, and not the other.
    pub(crate) fn separates(self, inside: u16, outside: u16) -> bool {
        self.contains(inside) && !self.contains(outside)
    }

    /// Its items in a list that has one for each node.
    pub(crate) fn among<T>(self, all: &mut [T]) -> impl Iterator<Item = &mut T> {
        (1..).zip(all).filter(move |(number, _)| self.contains(*number)).map(|(_, it)| it)
    }

    pub fn ids(self) -> impl Iterator<Item = NodeId> {
        self.numbers().map(|number| NodeId(number.into()))
    }

    /// Whether both may turn out to have a node in common.
    pub fn may_be(self, other: Node) -> bool {
        self == other || std::mem::discriminant(&self) != std::mem::discriminant(&other)
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Node::Number(number) => write!(f, "n{number}"),
            Node::Acting(role, number) => write!(f, "n{number} ({})", Node::Role(*role)),
            Node::Named(location) => f.write_str(&String::from(*location)),
            Node::Role(Role::Owner) => f.write_str("owner"),
            Node::Role(Role::Coordinator) => f.write_str("coordinator"),
            Node::DataCenter(data_center) | Node::Nodes { data_center, .. } => {
                f.write_str(&String::from(*data_center))
            }
        }
    }
}
