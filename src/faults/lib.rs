//! What faults of links, disks and clocks do to a node. One implementation serves the simulator and
//! the processes.
//!
//! ```text
//!   experiment ─► Conditions of each node ─┬─► simulator: packets, disks and clocks of the world
//!                                          └─► server: its transport, disk layer and clocks
//!   a packet ─► Wire ─► when it arrives: never, once or several times
//!   true time ─► Clock ─► what the node believes
//! ```
//!
//! A link fault is one more link that packets pass, behind the one that is there. So faults of one
//! link add up, and their order does not matter much.
//!
//! # Invariants
//!
//! * Time and randomness are arguments. Nothing here waits.
//! * Default values change nothing: no condition is a fault by itself.
//!
//! # Caveats: what is left out, and what it would take
//!
//! Packets are batches of messages between nodes. TCP below them stays healthy: there are no
//! retransmissions, no resets, and no slow start. To exercise those, use `tc` and its root rights.

mod clock;
mod delay;
pub mod duration;
mod link;

pub use clock::Clock;
pub use delay::{Delay, InvalidDelay, MessageKind, Model};
pub use link::{Link, LinkState, Wire};

use quorate_strategies::NodeId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// After it has told its clients, a stopping node takes for so long what they had sent already.
pub const STOP_NOTICE: std::time::Duration = std::time::Duration::from_millis(100);

/// All that is wrong around one node at a moment.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Conditions {
    /// Faults of links that begin at this node.
    pub links: Vec<LinkFault>,
    pub disk: DiskFault,
    pub clock: ClockFault,
}

impl Conditions {
    pub fn are_healthy(&self) -> bool {
        *self == Conditions::default()
    }
}

/// One more link, which messages to a peer pass.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinkFault {
    pub to: NodeId,
    /// Only messages of this kind pass it. None: all, heartbeats and gossip included.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub messages: Option<MessageKind>,
    pub link: Link,
}

/// How a disk misbehaves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DiskFault {
    /// Delay added to each read and fsync.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub slow: Option<Delay>,
    /// Write rate limit per file.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 10_000))]
    pub bytes_per_s: Option<u64>,
    /// Fail every write with "no space".
    pub full: bool,
    /// Probability that a read or a write fails.
    #[schemars(range(min = 0, max = 1))]
    pub errors: f64,
    /// Ignore fsync, so that killing the node loses the writes made during the fault.
    pub ignores_syncs: bool,
}

impl DiskFault {
    /// How long it takes to write so many bytes.
    pub fn write_us(&self, bytes: usize) -> u64 {
        self.bytes_per_s.map_or(0, |per_s| bytes as u64 * 1_000_000 / per_s.max(1))
    }
}

/// How far the clocks of a node are off.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ClockFault {
    /// Wall clock offset; negative values set it behind.
    #[schemars(range(min = -86_400_000, max = 86_400_000))]
    pub ahead_ms: i64,
    /// Drift of both clocks in parts per million; negative values slow them.
    #[schemars(range(min = -500_000, max = 500_000))]
    pub drift_ppm: i32,
}

/// What a node that allows faults is told: `PUT /v1/faults`. It replaces what was told before.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Order {
    /// The node heals itself after this time unless it is told again. So nothing stays behind when
    /// the one who gives the orders is killed.
    pub lease_ms: u32,
    pub conditions: Conditions,
}
