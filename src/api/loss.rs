//! A possible loss of acknowledged writes, which a cluster reports until an operator accepts it.

use quorate_strategies::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// The feature with which empty disks need an admission, and losses are recorded.
pub const DISKS: &str = "disks";

/// Members have lacked their data at the same time, and some writes may have been on them alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loss {
    /// The epoch that last recorded it.
    pub epoch: u64,
    /// Those members.
    pub nodes: BTreeSet<NodeId>,
    /// Ranges have moved since, so the present owners of a key do not tell whether it was hit.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_moved: bool,
    /// The epoch that has acknowledged it. It ends when the affected owners have read each other.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acknowledged_in: Option<u64>,
}

impl Loss {
    pub fn new(epoch: u64, nodes: BTreeSet<NodeId>) -> Loss {
        Loss { epoch, nodes, has_moved: false, acknowledged_in: None }
    }

    /// Whether a linearizable key with these owners may have gone back to an earlier value.
    pub fn affects<'a>(&self, owners: impl IntoIterator<Item = &'a NodeId>) -> bool {
        let margin = |id| if self.nodes.contains(id) { 1 } else { -1 };
        self.has_moved || owners.into_iter().map(margin).sum::<i32>() > 0
    }
}

/// What has happened, without advice.
impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nodes = Vec::from_iter(self.nodes.iter().map(NodeId::to_string)).join(", ");
        write!(f, "acknowledged writes may have been lost with the data of {nodes}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_affected_if_most_of_its_owners_are_or_if_ranges_have_moved() {
        let mut loss = Loss::new(2, [1, 2].map(NodeId).into());
        let affects = |loss: &Loss, ids: &[u64]| {
            loss.affects(&Vec::from_iter(ids.iter().copied().map(NodeId)))
        };
        assert!(affects(&loss, &[1]) && affects(&loss, &[1, 2, 3]));
        assert!(!affects(&loss, &[1, 3]) && !affects(&loss, &[1, 2, 3, 4]));
        loss.has_moved = true;
        assert!(affects(&loss, &[3, 4, 5]));
    }
}
