//! The background jobs of a node: what each has cost, and how far it has got.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Job {
    /// Reads the ranges that the Merkle summary lacks.
    Summary,
    /// Reads records to meet damage, and counts them into the summary again.
    Scrub,
    /// Removes ranges that have moved away.
    Cleanup,
    /// Looks for keys under the prefix of a keyspace that is being created or dropped.
    Search,
    /// Removes the keys of a dropped keyspace.
    Purge,
    /// Finds the keys in the ranges whose summaries differ.
    Repair,
    /// Removes tombstones, and what is left of expired values.
    Tombstones,
    /// Delivers hints and fallback copies.
    Handoff,
    /// Sends ranges to a new owner, or to one with an empty disk.
    StreamOut,
    /// Receives such ranges.
    StreamIn,
    /// Strips expired values from their records.
    Expiry,
    /// Measures the sizes of ranges for a rebalance.
    Census,
}

impl Job {
    pub const ALL: &[Job] = &[
        Job::Summary,
        Job::Scrub,
        Job::Cleanup,
        Job::Search,
        Job::Purge,
        Job::Repair,
        Job::Tombstones,
        Job::Handoff,
        Job::StreamOut,
        Job::StreamIn,
        Job::Expiry,
        Job::Census,
    ];

    /// For `status` and metrics.
    pub fn name(self) -> &'static str {
        match self {
            Job::Summary => "summary",
            Job::Scrub => "scrub",
            Job::Cleanup => "cleanup",
            Job::Search => "search",
            Job::Purge => "purge",
            Job::Repair => "repair",
            Job::Tombstones => "tombstones",
            Job::Handoff => "handoff",
            Job::StreamOut => "stream_out",
            Job::StreamIn => "stream_in",
            Job::Expiry => "expiry",
            Job::Census => "census",
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Amount {
    pub records: u64,
    /// Of their keys and values.
    pub bytes: u64,
}

impl Amount {
    pub fn add(&mut self, records: usize, bytes: usize) {
        self.records += records as u64;
        self.bytes += bytes as u64;
    }
}

/// What a job has done since its node started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cost {
    /// By scans of the node's own disk.
    pub read: Amount,
    pub sent: Amount,
    /// Stored or removed.
    pub written: Amount,
}

/// A job that is running.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    /// A [`Job::name`], perhaps of a later release.
    pub job: String,
    /// From 0 to 1.
    pub done: f64,
    /// At its pace so far. None: it has made no progress.
    pub left_s: Option<u64>,
}

impl Progress {
    pub fn new(job: Job, done: f64, left_s: Option<u64>) -> Progress {
        Progress { job: job.name().to_string(), done, left_s }
    }
}
