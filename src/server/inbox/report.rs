//! What the driver tells of its node, for the status and the metrics.

use bytes::Bytes;
use quorate_api::Message;
use quorate_api::cluster::{Agreement, InactiveFeature};
use quorate_api::jobs::{Cost, Job, Progress};
use quorate_protocol::topology::ClusterState;
use quorate_protocol::{Histogram, Status};
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

/// The state of the node and the counters of its driver, for metrics and status.
pub struct Report {
    pub node: Status,
    pub members: ClusterState,
    pub layout: quorate_protocol::availability::Layout,
    pub condition: quorate_api::condition::Condition,
    pub agreement: Option<Agreement>,
    pub inactive_features: Vec<InactiveFeature>,
    /// Why most members cannot link to this node.
    pub exclusion: Option<String>,
    /// Why the node has no cluster yet.
    pub wait: Option<quorate_protocol::founding::Wait>,
    pub wall_us: u64,
    pub is_settling: bool,
    pub is_purging: bool,
    pub is_fenced: bool,
    pub awaits_admission: bool,
    pub rebalance: Option<quorate_api::rebalance::Plan>,
    pub jobs: Vec<Progress>,
    pub scanned_records: u64,
    pub detector_messages: u64,
    pub job_costs: Vec<(Job, Cost)>,
    pub due_bytes: u64,
    pub warnings: Vec<String>,
    pub driver: DriverStats,
}

/// What the driver counts.
#[derive(Clone, Debug, Default)]
pub struct DriverStats {
    /// From the arrival of a request to its reply, of those that succeeded; by [`Kind`].
    pub latencies: [Histogram; Kind::ALL.len()],
    /// Sizes of batches: requests of a client, messages of a peer, records of a commit.
    pub client_batches: Histogram,
    pub peer_batches: Histogram,
    pub commits: Histogram,
    /// Messages dropped because a peer's queue was full or waited too long for a connection.
    pub dropped: BTreeMap<NodeId, u64>,
    pub sent: Sent,
    pub bytes_by_peer: BTreeMap<NodeId, u64>,
    /// Writes of clients that were refused because a queue was full; by [`Kind`].
    pub writes_refused: [u64; Kind::ALL.len()],
    /// Reads that got the reply of an equal one.
    pub coalesced: u64,
    /// Bytes that wait for the disk.
    pub saves_bytes: u64,
    /// Whether some records cannot be read.
    pub is_damaged: bool,
    /// Messages of peers that could not be decoded.
    pub malformed: u64,
    /// Batches dropped because of their sender's clock.
    pub drifts: u64,
    /// Open client streams.
    pub sessions: u64,
    pub redis: quorate_redis::Stats,
    /// The processor time of its thread.
    pub cpu_us: u64,
    /// Requests that have no reply yet.
    pub waiting: u64,
    pub slow_requests: u64,
    /// By `storage::Access`.
    pub storage_durations: [Histogram; 2],
    /// The hottest keys, and their shares of the latest requests.
    pub hot_keys: Vec<(Bytes, f64)>,
}

/// What this node has sent to its peers. Includes messages that were dropped later.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sent {
    /// Requests between nodes and their answers.
    pub requests: u64,
    pub heartbeats: u64,
    pub gossip: u64,
    /// Size of the encoded batches, without the frames of HTTP/2.
    pub bytes: u64,
}

impl Sent {
    pub fn count(&mut self, message: &Message) {
        match message {
            Message::Heartbeat { .. } => self.heartbeats += 1,
            Message::Gossip { .. } | Message::GossipReply { .. } => self.gossip += 1,
            // The node counts these itself.
            Message::Detector(_) => {}
            _ => self.requests += 1,
        }
    }
}

/// What kind of request it was, for the metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Get,
    Put,
    Delete,
    Increment,
    Scan,
}

impl Kind {
    pub const ALL: [Kind; 5] = [Kind::Get, Kind::Put, Kind::Delete, Kind::Increment, Kind::Scan];

    pub fn writes(self) -> bool {
        !matches!(self, Kind::Get | Kind::Scan)
    }

    pub fn name(self) -> &'static str {
        ["get", "put", "delete", "increment", "scan"][self as usize]
    }
}
