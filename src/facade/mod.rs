//! The modules that add something to the crate they re-export, mostly former names.
//!
//! Rust ignores `#[deprecated]` on a re-export, so those names are type aliases and functions.

pub mod engine;
pub mod experiment;
mod judge;
pub mod sim;

/// Consistency checkers for histories of operations.
pub mod checker {
    pub use quorate_checks::{
        Action, CHECKS, Check, EndsBeforeItBegins, Finding, History, LAST_READER, LOADER, Names,
        Operation, Outcome, Settings, Suffix, Value, Version, Violation, import, latencies, ledger,
        linearizable, sets, statistics, visibility,
    };

    /// Finds reads that returned an overwritten value.
    pub mod staleness {
        #[allow(deprecated)]
        pub use crate::facade::judge::{End, Judge, Tally, Verdict, Version};
        pub use quorate_checks::staleness::{Reads, Stale, check, measure};
    }
}

/// Consistency levels.
pub mod level {
    pub use quorate_api::{Level, UnknownLevel};
}

/// Requests, replies, and the messages between nodes.
pub mod message {
    pub use quorate_api::{
        Ballot, Digest, EMBEDDED_JSON, Failure, Header, KeyRequest, LastHeard, Level, MemberState,
        Message, Operation, Outcome, READ_ONLY, Refused, Reply, Request, RequestId, UnknownLevel,
        atomic, cluster, extension, factor, guarantees, guard, jobs, keyspace, loss, order,
        placement, rebalance, recovery, room, scan, spread, token, trace, ttl,
    };

    #[deprecated(note = "use `LastHeard`")]
    pub type Heard = LastHeard;
}

/// The protocol of a node, as a state machine without I/O.
pub mod node {
    pub use quorate_config::{IN_FLIGHT_MAX, REPLICAS_MAX};
    pub use quorate_protocol::{
        Address, BadSettings, Boot, Branch, CLOCK_AHEAD, ClientTag, Counters, DelayHistogram,
        Delays, Effect, Event, HAS_LEFT, Health, Histogram, InFlight, Input, MemberChange,
        MemberStatus, Node, Now, Outcomes, Placed, Placing, Routing, Settings, Space, Status,
        Ticket, Timer, cursor, keeps_copies, next_actor, storage, topology,
    };

    #[deprecated(note = "use `Health`")]
    pub type Standing = Health;
}

/// Reads result folders, and renders their tables and plots.
pub mod report {
    pub use quorate_report::{
        Presentation, ReportError, Run, RunWriter, Selection, Summary, Verdict, amplification,
        answer, compare, history, hosts, intervals, judge, listing, number, plot, read, render,
        render_with, run_directory, search, text,
    };

    /// The metrics of a trial besides its latencies.
    pub mod measure {
        pub use quorate_report::measure::{
            BALANCE, BROKEN_LINEARIZABILITY, BROKEN_MONOTONIC_READS, BROKEN_MONOTONIC_WRITES,
            BROKEN_READ_YOUR_WRITES, BROKEN_WRITES_FOLLOW_READS, BYTES_PER_NODE_S,
            BYTES_PER_OPERATION, COMPARISON_BYTES, CONVERGENCE_TIME_S, DETECTED_BY_ALL_S,
            DETECTION_TIME_S, DIFFERING_KEYS, DISK_MIB, DIVERGED_KEYS, Expected,
            FALSE_POSITIVE_SHARE, FRESH_AT_ONCE_SHARE, GC_PAUSE_SHARE, JIT_CPU_SHARE,
            LASTING_MISTAKES, LEFT_OUT, LOST_UPDATES, LOST_UPDATES_SHARE, LOST_WRITES,
            MEMBERSHIP_MESSAGES_PER_NODE_S, MESSAGES_PER_OPERATION, METADATA_BYTES,
            MISTAKE_DURATION_S, MISTAKEN_OBSERVERS, MISTAKES_PER_PEER_HOUR, MOVED_SHARE,
            MOVING_MAX_MS, MOVING_P99_MS, MOVING_TIME_S, Measure, MeasureKind, NOT_FOUND_SHARE,
            OF_EVENTS, OPERATIONS_LEFT, PREDICTION_ERROR_SHARE, PRIMING_S, PROMISES, QUANTITIES,
            Quantity, READ_AMPLIFICATION, READ_P99_MS, RECORDS_PER_SCAN, REPAIRED_RECORDS,
            REQUEST_MESSAGES_PER_OPERATION, RESURRECTED_ITEMS, ROUNDS_TO_INFORM_ALL, SESSIONS,
            SIBLINGS_PER_READ, SPACE_AMPLIFICATION, STALE_READ_AGE_MS, STALE_READ_VERSIONS,
            STALE_READS_SHARE, STREAMED_MIB, Spread, UNDETECTED_DEATHS, UNENDED_MISTAKES,
            UNENDED_MOVES, UNHEARD_ANNOUNCEMENTS, UNSTEADY, VALUE_BYTES, VISIBILITY_P99_MS,
            VISIBILITY_P999_MS, WRITE_AMPLIFICATION, WRITE_P99_MS, WRITE_STALLS_MS,
        };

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
        pub use quorate_report::trial::{
            BACKEND_LABEL, Cell, Example, FORMAT, FaultWindow, Hidden, Impact, Interval, Judged,
            LEVEL_LABEL, Latencies, Ledger, MachineUse, Measure, Mode, OTHER_MESSAGES,
            OperationResult, Outcomes, PROCESSES, ProcessUse, Promise, Provenance, RunInfo,
            SIMULATION, ScheduleLag, Stage, TARGET_LABEL, TWIN_LABEL, Target, Trial, Violation,
            Visibility, latencies,
        };

        #[deprecated(note = "use `Interval`")]
        pub type Second = Interval;
    }
}

/// A node with its sockets, threads and storage.
pub mod server {
    pub use quorate_server::{
        BOOTSTRAPPED, CHECKPOINT, ENGINE, IdentityError, STREAMED, Security, ServeError,
        StartOptions, UnderTest, check, check_location, checkpoint_of, client_key, cluster_id,
        copy_identity, holds_first_format, is_first_format, mark_incomplete, mark_restored,
        migrate,
    };

    /// Runs a node on the calling thread until `stop` completes.
    ///
    /// # Errors
    /// If the node cannot start, or fails while it runs.
    pub fn run(
        config: crate::config::NodeConfig,
        stop: impl Future<Output = ()>,
    ) -> Result<(), ServeError> {
        let security = Security::load(&config)?;
        quorate_server::run(config, StartOptions::default(), security, Box::pin(stop))
    }
}
