//! The options and values that several commands take, and the files that they name.

mod bump;
mod cluster;
mod credentials;
mod input;
mod machines;

pub use bump::BumpArgs;
pub use cluster::{ClusterArgs, LOCAL};
pub use input::{open, read_text};
pub use machines::Machines;

use quorate_strategies::NodeId;

/// The heading of the options that say how to reach a cluster.
pub const CONNECTION: &str = "Connection options";

/// `n3` or `3`.
pub fn node_id(text: &str) -> Result<NodeId, String> {
    let digits = text.strip_prefix('n').unwrap_or(text);
    digits.parse().map(NodeId).map_err(|_| "expected a node's id, such as n3 or 3".to_string())
}
