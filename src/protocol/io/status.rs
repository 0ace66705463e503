//! The status and the counters of a node, for `quorate status`, health probes, metrics and tests.

use super::delays::Delays;
use quorate_strategies::partitioning::Share;
use quorate_strategies::{Member, NodeId};
use std::collections::BTreeMap;

/// Whether a member is alive, as one node sees it. Other nodes may see it differently.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Health {
    /// It is too early to tell. Either this node has started recently and has received no heartbeat
    /// of the member yet, or it is not yet known whether the member receives ours.
    Unheard,
    Up,
    /// The member has been silent for longer than usual. It still gets requests. The number is the
    /// score of the failure detector.
    Suspect(f64),
    /// The member sends heartbeats, but says that it does not receive ours. It gets no requests,
    /// since they would not arrive either.
    Deaf,
    /// The member is silent, and gets no requests.
    Down,
    /// More than half of the live members that watch it have taken it for down for
    /// `failed_after_ms`. It should be removed or replaced.
    Failed,
}

impl Health {
    /// Whether the member gets requests.
    pub fn is_alive(self) -> bool {
        matches!(self, Health::Up | Health::Suspect(_))
    }

    /// Whether messages to the member are not expected to arrive.
    pub(crate) fn is_out_of_reach(self) -> bool {
        matches!(self, Health::Deaf) || self.is_down()
    }

    pub fn is_down(self) -> bool {
        matches!(self, Health::Down | Health::Failed)
    }

    /// The names of all states, for status and metrics.
    pub const NAMES: [&str; 6] = ["unheard", "up", "suspect", "deaf", "down", "failed"];

    pub fn name(self) -> &'static str {
        Health::NAMES[match self {
            Health::Unheard => 0,
            Health::Up => 1,
            Health::Suspect(_) => 2,
            Health::Deaf => 3,
            Health::Down => 4,
            Health::Failed => 5,
        }]
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Status {
    pub id: NodeId,
    pub incarnation: u64,
    /// The epoch of the topology that this node uses.
    pub epoch: u64,
    /// The newest epoch that any message has named. If it is above `epoch`, this node's topology is
    /// out of date.
    pub newest_epoch: u64,
    /// Whether a majority of the owners of every range is alive.
    pub ready: bool,
    /// Copies of each key.
    pub replicas: usize,
    /// All members, including this node, in ascending order of their ids.
    pub members: Vec<MemberStatus>,
    pub in_flight: InFlight,
    /// Members that may have missed writes, as far as this node knows, and for how many
    /// microseconds it has known. It repairs them once they are up.
    pub behind: Vec<(NodeId, u64)>,
    /// For how many microseconds each member has owed the acknowledgement of its oldest write.
    pub unacknowledged: BTreeMap<NodeId, u64>,
    /// At least the age of the copies for which it has not looked yet who lacks them.
    pub unseen_copies_us: Option<u64>,
    pub hints_paused: bool,
    pub space: crate::Space,
    /// Whether it still reads all its data from the others.
    pub has_empty_disk: bool,
    /// What to do, if the members have changed, and this node knows none of the present ones.
    pub outdated: Option<&'static str>,
    /// Whether it compares its records with those of others at the moment, or scrubs them.
    pub is_comparing: bool,
    pub counters: Counters,
}

/// What a change of the topology does to a member while ranges move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberChange {
    Stays,
    Joins,
    Leaves,
}

#[derive(Clone, Debug, PartialEq)]
pub struct MemberStatus {
    pub id: NodeId,
    /// 0: nothing was received from the member yet.
    pub incarnation: u64,
    pub grpc: String,
    pub http: String,
    pub epoch: u64,
    pub health: Health,
    /// Its weight, rack and data center.
    pub member: Member,
    pub change: MemberChange,
    /// What it owns of the token space.
    pub share: Share,
}

/// The requests and storage operations in progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InFlight {
    /// Reads whose client waits for the reply.
    pub reads: usize,
    /// Writes whose client waits for the reply.
    pub writes: usize,
    /// Requests that have their reply, but still wait for answers of further replicas.
    pub lingering: usize,
    /// Records that this node is reading from its disk.
    pub loads: usize,
    /// Records that this node is writing to its disk.
    pub saves: usize,
    /// Changes that wait until the record of their key was read.
    pub queued: usize,
    pub queued_bytes: usize,
}

/// How many client requests of one kind had which outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outcomes {
    pub done: u64,
    /// Requests that are malformed or too large, or whose level or operation is not possible.
    pub invalid: u64,
    pub too_few_replicas: u64,
    pub overloaded: u64,
    pub rate_limited: u64,
    pub timed_out: u64,
    pub refused: u64,
}

/// Counts since the node started. They only grow.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    pub gets: Outcomes,
    pub puts: Outcomes,
    pub deletes: Outcomes,
    pub increments: Outcomes,
    /// Pages of scans.
    pub scans: Outcomes,
    /// How often a read or write asked another replica, because one was silent or refused.
    pub hedges: u64,
    /// Reads whose answers differed.
    pub read_repairs: u64,
    /// Records sent to stale replicas by those reads.
    pub repair_merges: u64,
    /// The replication lag: the time from the reply to each later acknowledgement of a replica.
    pub lag: Histogram,
    /// From the arrival of a write to each acknowledgement, by the replica's data centre.
    pub lag_by_center: BTreeMap<String, Histogram>,
    /// How long messages from other nodes took.
    pub delays: Delays,
    /// Acknowledgements of successful writes that had not come at the deadline.
    pub never_acknowledged: u64,
    /// Hints that were saved for owners that missed a write.
    pub hints: u64,
    /// Hints that were removed, because the owner has the write now.
    pub hints_done: u64,
    /// Hints that were not saved, because of `handoff`, `limits.hints_mib`, or a full or hung disk.
    pub hints_dropped: u64,
    /// Sloppy quorums: writes of copies that this node has saved for owners that were down.
    pub copies_held: u64,
    /// The bytes of these writes.
    pub copied_bytes: u64,
    /// Copies whose owners have them now.
    pub copies_returned: u64,
    /// Comparisons of its records with those of another owner that this node has begun.
    pub comparisons: u64,
    /// The bytes of all summaries and hashes that this node has sent.
    pub comparison_bytes: u64,
    /// Keys whose owners differed in a comparison. What it left to a later one counts as one key.
    pub differing_keys: u64,
    /// Parts of the token space that differed, by peer: the leaves of a Merkle tree.
    pub differing_parts: BTreeMap<NodeId, u64>,
    /// Tombstones and expired values that this replica has removed.
    pub collected: u64,
    /// Records that this node has removed, because it does not own them any more.
    pub cleaned_up: u64,
    /// Bytes of records that this node has read from others, for new ranges or an empty disk.
    pub streamed_bytes: u64,
    /// Answers that came after their request was removed.
    pub late_dropped: u64,
    /// Requests of coordinators that this replica has refused. There is one counter for each
    /// reason.
    pub refused_other_epoch: u64,
    pub refused_not_owner: u64,
    pub refused_overloaded: u64,
    pub refused_expired: u64,
    pub refused_storage: u64,
    pub refused_resolver: u64,
    pub refused_ballot: u64,
    /// Requests that did not change the record, so that nothing was saved.
    pub unchanged: u64,
    /// Batches that were meant for another node. Some configured address is wrong.
    pub misdirected: u64,
    /// Duplicate batches.
    pub copies_dropped: u64,
    /// Batches dropped because their sender's clock was too far ahead.
    pub clock_drift_dropped: u64,
    /// Heartbeats and member states that were ignored because of an old or impossible incarnation.
    pub incarnations_ignored: u64,
    /// How often this node has noticed that its own process was paused.
    pub pauses: u64,
}

/// Durations in microseconds, one bucket per power of two.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Histogram {
    /// Bucket `i` counts durations below `2^i` microseconds and at least half of that.
    pub buckets: [u64; 32],
    pub count: u64,
    pub sum_us: u64,
}

impl Histogram {
    /// The last bucket takes all that is longer.
    pub fn record(&mut self, duration_us: u64) {
        let bucket = (u64::BITS - duration_us.leading_zeros()) as usize;
        self.buckets[bucket.min(self.buckets.len() - 1)] += 1;
        self.count += 1;
        self.sum_us = self.sum_us.saturating_add(duration_us);
    }
}
