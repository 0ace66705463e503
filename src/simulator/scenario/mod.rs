//! Scenarios: scripts with requests, faults and expected results.
//!
//! ```text
//!   text ──parse──► [Statement] ──Player──► World ──► SimOutput ──► Observer, and the history
//!                      ▲    │
//!   explore/ ─draws────┘    └──Display──► text, the same
//! ```
//!
//! Random scenarios and scenarios written by hand use the same language. If a random scenario finds
//! a bug, it is printed as a script. You can save the script, and run it again as a test.

pub(crate) mod atomic;
mod display;
mod files;
mod history;
mod inspect;
mod lexer;
mod orders;
mod parse;
mod player;
mod rollback;
mod script;
mod setup;
mod stored;
#[cfg(test)]
mod tests;

pub(crate) use display::Definition;
pub use history::HistoryEntry;
pub(crate) use history::{answer_text, event_text};
pub(crate) use lexer::Quoted;
pub use parse::ParseError;
pub use player::{NoObserver, Observer, Player, ScenarioError, SentRequest};
pub(crate) use rollback::rollback;
pub use script::{Block, Script, ScriptError};
pub(crate) use setup::FAMILIES;
pub use setup::{InvalidSetting, Setup};
pub(crate) use stored::{Stored, disagreement, time_text};

use super::world::{Change, Crash, StartOptions};
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Level, Operation};
use quorate_config::Replication;
use quorate_faults::Link;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

/// One line of a scenario.
#[derive(Clone, Debug, PartialEq)]
pub enum Statement {
    /// Creates the cluster and starts all its nodes. The first statement, and only that.
    Cluster(Setup),
    Request(ClientRequest),
    /// Lets time pass, in microseconds.
    Tick(u64),
    /// Waits until every request has its reply and no node has work left, at most for this long.
    Settle {
        within_us: u64,
    },
    /// Changes all links.
    Network(Link),
    /// Changes one direction between two nodes.
    Direction {
        from: NodeId,
        to: NodeId,
        link: Link,
    },
    /// Cuts all links between nodes of different groups, both ways.
    Partition(Vec<Vec<NodeId>>),
    Cut {
        from: NodeId,
        to: NodeId,
    },
    Heal,
    Hold {
        from: NodeId,
        to: NodeId,
    },
    Release {
        from: NodeId,
        to: NodeId,
    },
    Crash {
        node: NodeId,
        how: Crash,
    },
    Start {
        node: NodeId,
        options: StartOptions,
    },
    /// An operator changes the members.
    Change(Change),
    /// An operator asks a node to create a keyspace.
    Keyspace {
        node: NodeId,
        keyspace: Keyspace,
    },
    /// An operator sets the replication factor, and perhaps lets members leave with it.
    Resize(quorate_api::factor::Factor, Change),
    Pause {
        node: NodeId,
    },
    /// A pause of the whole machine: its monotonic clock stands still.
    Suspend {
        node: NodeId,
    },
    Resume {
        node: NodeId,
    },
    ClockOffset {
        node: NodeId,
        us: i64,
    },
    ClockDrift {
        node: NodeId,
        ppm: i32,
    },
    Disk {
        node: NodeId,
        fault: DiskFault,
    },
    Expect(Expect),
    Inspect(Inspect),
}

/// A client's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientRequest {
    pub node: NodeId,
    pub key: Bytes,
    pub operation: Operation,
    pub level: Option<Level>,
    pub timeout_ms: Option<u32>,
    /// The name under which the reply's version token is remembered.
    pub name: Option<String>,
    /// The name of an earlier reply: what this writer had seen. With a `?` behind it the request
    /// goes without a context where that reply failed or has not come yet.
    pub context: Option<String>,
    /// How often the next node is asked after a failure that the client library would retry.
    pub retries: u8,
    /// The scenario goes on at once; the reply is shown when it comes.
    pub background: bool,
}

impl ClientRequest {
    /// A request that the scenario waits for, at the cluster's level.
    pub fn new(node: NodeId, key: impl Into<Bytes>, operation: Operation) -> Self {
        ClientRequest {
            node,
            key: key.into(),
            operation,
            level: None,
            timeout_ms: None,
            name: None,
            context: None,
            retries: 0,
            background: false,
        }
    }

    /// The same request with the defaults of its keyspace.
    pub(crate) fn in_keyspace(mut self, keyspaces: &[Keyspace]) -> Self {
        if let Some(keyspace) = Keyspace::of(self.operation.subject(&self.key), keyspaces) {
            self.level =
                self.level.or(if self.operation.is_read() { keyspace.r } else { keyspace.w });
            if let Operation::Put { ttl_ms, .. } = &mut self.operation {
                *ttl_ms = ttl_ms.or(keyspace.ttl_ms);
            }
        }
        self
    }

    /// The level that the coordinator has to meet.
    pub fn level(&self, replication: &Replication) -> Level {
        let reads = self.operation.is_read();
        self.level.unwrap_or(if reads { replication.r } else { replication.w })
    }
}

/// The operation that writes a plain value.
pub(crate) fn put(value: impl Into<Bytes>) -> Operation {
    Operation::Put { value: value.into(), content_type: Bytes::new(), flags: 0, ttl_ms: None }
}

/// A restore without its record yet. The player takes that from the latest scan of records.
pub(crate) fn restore() -> Operation {
    Operation::Restore(Record::new(&[], &[]))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskFault {
    /// Every read and commit takes longer, in microseconds; 0 ends it.
    Slow {
        us: u64,
    },
    /// So many of a hundred reads fail; 0 ends it.
    Flaky {
        percent: u8,
    },
    Full,
    /// Less than the reserve is free, or less than half of it.
    Low,
    Critical,
    /// There is space again. A node that has met a full disk takes writes after its next start.
    Free,
    /// One bit flips.
    Rot,
    /// It is copied, for a later restore. That harms nothing.
    Snapshot,
}

/// What the reader of a scenario asks to see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inspect {
    /// What the disk of a node holds for a key, whether or not the node runs.
    Stored { node: NodeId, key: Bytes },
    /// The state of a node, how it sees the others, and its counters.
    Status { node: NodeId },
    /// The preference list of a key.
    Owners { key: Bytes },
    /// The keyspaces that a node knows, and what became of the latest creation.
    Keyspaces { node: NodeId },
}

/// What must hold at this point; else the scenario fails.
#[derive(Clone, Debug, PartialEq)]
pub enum Expect {
    /// The disk of a node holds exactly these live values for a key; none: nothing or a tombstone.
    Stored { node: NodeId, key: Bytes, values: Vec<Bytes> },
    /// How a node sees a peer: `unheard`, `up`, `suspect`, `deaf` or `down`.
    Health { node: NodeId, peer: NodeId, is: String },
    /// All running owners of a key hold the same record, to the byte.
    Agree { key: Bytes },
}
