//! The released paths of items that now live in a layer. Nothing in this crate imports them.
//!
//! Each item is listed by name, so that a new one is not exported by accident. The files beside
//! this one have the released types and functions that the crate no longer uses itself. They
//! convert their arguments and call a successor.

mod figure;
mod goal;
mod lists;
mod summary;
mod trials;

pub use crate::error::ReportError;
pub use crate::record::{Run, Selection};
pub use crate::render::{render, render_with};
pub use crate::store::reader::read;
pub use crate::summary::Summary;
pub use crate::tables::overview::Presentation;
pub use crate::verdict::targets::{Verdict, judge};
pub use crate::writer::{RunWriter, run_directory};

/// Shows what compaction strategies cost over the data written: samples as CSV, lines as plots.
pub mod amplification {
    pub use crate::plot::amplification_data::{Line, Point, draw, write_csv};
}

/// Decides which choice answers an experiment's question.
/// docs/concepts/verdicts.md describes the method.
pub mod answer {
    pub use super::figure::Figure;
    pub use super::goal::{Condition, Goal, figures};
    pub use super::trials::answer;
    pub use crate::metric::LEAST_FLUSHES;
    pub use crate::record::{ALL_KINDS, Conditions, KINDS, Refused, STALL_US, Wanted};
    pub use crate::tidy::choices::{same_choice, same_load, share_a_load};
    pub use crate::verdict::{
        Answer, Effect, Failure, Judged, Outcome, RATE_PRECISION, Ratio, simulates,
    };
    pub use quorate_checks::statistics::{ALPHA, Comparison, compare, fisher, holm, zeros_agree};
}

/// The history of a trial as a file: the table that `quorate check` reads, compressed.
pub mod history {
    pub use crate::store::history::pack;
}

/// Hardware and utilisation of each host, for trials that ran on several machines.
pub mod hosts {
    pub use crate::store::hosts::{Hardware, HostUse, read, write};
}

/// Latency histograms for each second of a trial, and their HdrHistogram interval logs.
pub mod intervals {
    pub use crate::record::{IntervalRecorder, SecondHistograms};
    pub use crate::store::intervals::FILES;
}

/// Measures: named numbers of a trial besides its latencies, the same on every backend.
pub mod measure {
    pub use super::lists::{LEFT_OUT, OF_EVENTS, SESSIONS};
    pub use crate::metric::recorded::{
        BALANCE, BROKEN_LINEARIZABILITY, BROKEN_MONOTONIC_READS, BROKEN_MONOTONIC_WRITES,
        BROKEN_READ_YOUR_WRITES, BROKEN_WRITES_FOLLOW_READS, BYTES_PER_NODE_S, BYTES_PER_OPERATION,
        COMPARISON_BYTES, CONVERGENCE_TIME_S, DETECTED_BY_ALL_S, DETECTION_TIME_S, DIFFERING_KEYS,
        DISK_MIB, DIVERGED_KEYS, FALSE_POSITIVE_SHARE, FRESH_AT_ONCE_SHARE, GC_PAUSE_SHARE,
        JIT_CPU_SHARE, LASTING_MISTAKES, LOST_UPDATES, LOST_UPDATES_SHARE, LOST_WRITES,
        MEMBERSHIP_MESSAGES_PER_NODE_S, MESSAGES_PER_OPERATION, METADATA_BYTES, MISTAKE_DURATION_S,
        MISTAKEN_OBSERVERS, MISTAKES_PER_PEER_HOUR, MOVED_SHARE, MOVING_MAX_MS, MOVING_P99_MS,
        MOVING_TIME_S, NOT_FOUND_SHARE, OPERATIONS_LEFT, PREDICTION_ERROR_SHARE, PRIMING_S,
        PROMISES, QUANTITIES, READ_AMPLIFICATION, READ_P99_MS, RECORDS_PER_SCAN, REPAIRED_RECORDS,
        REQUEST_MESSAGES_PER_OPERATION, RESURRECTED_ITEMS, ROUNDS_TO_INFORM_ALL, SIBLINGS_PER_READ,
        SPACE_AMPLIFICATION, STALE_READ_AGE_MS, STALE_READ_VERSIONS, STALE_READS_SHARE,
        STREAMED_MIB, UNDETECTED_DEATHS, UNENDED_MISTAKES, UNENDED_MOVES, UNHEARD_ANNOUNCEMENTS,
        UNSTEADY, VALUE_BYTES, VISIBILITY_P99_MS, VISIBILITY_P999_MS, WRITE_AMPLIFICATION,
        WRITE_P99_MS, WRITE_STALLS_MS,
    };
    pub use crate::record::{Expected, Measure, MeasureKind, Quantity, Spread};
}

/// Finds the highest rate at which a choice still does what its answer wants.
pub mod search {
    pub use crate::verdict::search::{FIRST, TRIALS, after};
}

/// What a run leaves behind: the plain data between the one who measures and the one who shows.
pub mod trial {
    pub use crate::record::{
        BACKEND_LABEL, Cell, Example, FORMAT, FaultWindow, Hidden, Impact, Interval, Judged,
        LEVEL_LABEL, Latencies, Ledger, MachineUse, Measure, Mode, OTHER_MESSAGES, OperationResult,
        Outcomes, PROCESSES, ProcessUse, Promise, Provenance, RunInfo, SIMULATION, ScheduleLag,
        Stage, TARGET_LABEL, TWIN_LABEL, Target, Trial, Violation, Visibility, latencies,
    };
}
