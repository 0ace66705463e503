//! What a node tells of itself, so that a caller can work out which requests succeed.

use quorate_strategies::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// What keeps a node from doing its part in requests. The default is a healthy node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Condition {
    /// It takes no requests of clients, but answers as a replica.
    pub is_closed: bool,
    /// The cluster has gone on without it. It neither coordinates nor answers.
    pub is_outdated: bool,
    /// It coordinates no writes, because its clock is ahead.
    pub is_ahead: bool,
    /// Its disk has no room for new values.
    pub is_full: bool,
    /// Its disk has failed, or hangs.
    pub is_read_only: bool,
    /// It refills its disk, and answers for no range yet.
    pub lacks_all: bool,
    /// The owners of each range for which it does not answer yet.
    pub lacks: BTreeSet<BTreeSet<NodeId>>,
    /// The keyspaces in which it coordinates no reads, because they are being created or dropped.
    pub held_reads: BTreeSet<String>,
    /// The same for writes.
    pub held_writes: BTreeSet<String>,
    /// It reports a problem, and its release does not tell what follows from that.
    pub is_unclear: bool,
}
