//! The modules that add something to the crate they re-export, mostly former names.
//!
//! Rust ignores `#[deprecated]` on a re-export, so those names are type aliases and functions.

pub mod engine;
pub mod experiment;
mod judge;
pub mod sim;

/// Consistency checkers for histories of operations.
pub mod checker {
    pub use quorate_checks::*;

    /// Finds reads that returned an overwritten value.
    pub mod staleness {
        #[allow(deprecated)]
        pub use crate::facade::judge::{End, Judge, Tally, Verdict, Version};
        pub use quorate_checks::staleness::*;
    }
}

/// Consistency levels.
pub mod level {
    pub use quorate_api::{Level, UnknownLevel};
}

/// Requests, replies, and the messages between nodes.
pub mod message {
    pub use quorate_api::*;

    #[deprecated(note = "use `LastHeard`")]
    pub type Heard = LastHeard;
}

/// The protocol of a node, as a state machine without I/O.
pub mod node {
    pub use quorate_config::{IN_FLIGHT_MAX, REPLICAS_MAX};
    pub use quorate_protocol::*;

    #[deprecated(note = "use `Health`")]
    pub type Standing = Health;
}

/// Reads result folders, and renders their tables and plots.
pub mod report {
    pub use quorate_report::*;

    /// The metrics of a trial besides its latencies.
    pub mod measure {
        pub use quorate_report::measure::*;

        #[deprecated(note = "use `FALSE_POSITIVE_SHARE`")]
        pub const READS_IN_VAIN_SHARE: Quantity = FALSE_POSITIVE_SHARE;
        #[deprecated(note = "only in results of bdc3949; see `WRITE_STALLS_MS`")]
        pub const LONGEST_STALL_MS: Quantity = Quantity {
            name: "longest_stall_ms",
            unit: "ms",
            about: "longest wait of a commit for a flush or a compaction",
        };
        #[deprecated(note = "only in results of bdc3949; see `BYTES_PER_NODE_S`")]
        pub const GOSSIP_BYTES_PER_NODE_S: Quantity = Quantity {
            name: "gossip_bytes_per_node_s",
            unit: "B/s",
            about: "gossip traffic that a node sends",
        };
    }

    /// The data of a run and its trials.
    pub mod trial {
        pub use quorate_report::trial::*;

        #[deprecated(note = "use `Interval`")]
        pub type Second = Interval;
    }
}

/// A node with its sockets, threads and storage.
pub mod server {
    pub use quorate_server::*;

    /// Runs a node on the calling thread until `stop` completes.
    ///
    /// # Errors
    /// If the node cannot start, or fails while it runs.
    pub fn run(
        config: crate::config::NodeConfig,
        stop: impl Future<Output = ()>,
    ) -> Result<(), ServeError> {
        quorate_server::run(config, UnderTest::default(), Box::pin(stop))
    }
}
