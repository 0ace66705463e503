//! A trial: the plain data between the one who measures and the one who shows.
//!
//! The laboratory fills these and hands them over trial by trial; `report/` writes them as files,
//! reads them back, and draws. Nothing here is computed twice: a redrawn report is the first one.

use super::{
    Aliases, FaultEffect, FaultWindow, Judged, MachineUse, Measure, SecondHistograms, Value,
};
pub use quorate_checks::latencies::{Latencies, latencies};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

// Histograms are skipped by serde: they live in the interval logs beside `trial.json`.

/// How requests are offered.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Mode {
    /// A fixed number outstanding; the next is sent when one returns.
    Closed { outstanding: u32 },
    /// Sent when due, whether or not earlier ones returned: operations per second, in the mean of
    /// the measured phase.
    Open { rate: f64 },
    /// Nothing is asked.
    #[serde(rename = "none")]
    Idle,
}

impl Mode {
    pub fn is_closed(self) -> bool {
        matches!(self, Mode::Closed { .. })
    }
}

/// The coordinates of a trial in the experiment's matrix, as they stand in the tables and plots.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Cell {
    pub workload: String,
    /// Copies of each key.
    pub n: u32,
    pub r: u32,
    pub w: u32,
    pub mode: Mode,
    pub repeat: u32,
    /// Further coordinates by name, such as a strategy that the matrix varies.
    pub labels: BTreeMap<String, String>,
}

impl Cell {
    /// What the trials of one search have in common.
    pub fn at_any_rate(&self) -> Cell {
        Cell { mode: Mode::Idle, repeat: 0, ..self.clone() }
    }

    /// Its backend, in a run that has several.
    pub(crate) fn backend(&self) -> Option<&str> {
        self.labels.get(BACKEND_LABEL).map(String::as_str)
    }
}

/// Counts of one kind of operation in the measured phase; the three outcomes apart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcomes {
    pub acknowledged: u64,
    /// Certainly not done.
    pub failed: u64,
    /// Perhaps done.
    pub unknown: u64,
    /// Acknowledged reads that found nothing.
    pub not_found: u64,
    /// Acknowledged reads whose value was not one that this experiment wrote for that key.
    pub invalid: u64,
}

/// One kind of operation (`read`, `update`, `insert`, `read_modify_write`, ...) of one trial.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperationResult {
    pub kind: String,
    pub outcomes: Outcomes,
    /// From the intended start to the answer; of acknowledged operations.
    #[serde(skip, default = "latencies")]
    pub response: Latencies,
    /// From the send to the answer; of acknowledged operations.
    #[serde(skip, default = "latencies")]
    pub service: Latencies,
    /// The most frequent error messages, with their counts.
    pub errors: BTreeMap<String, u64>,
}

/// A part of the measured phase, of all kinds of operation together unless `kind` says otherwise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Interval {
    /// When it began, in seconds since the measured phase did.
    pub second: f64,
    /// A second, and a tenth of one around the beginning and the end of a fault.
    #[serde(default = "one")]
    pub length_s: f64,
    pub kind: String,
    pub acknowledged: u64,
    pub failed: u64,
    pub unknown: u64,
    pub response_p50_us: u64,
    pub response_p99_us: u64,
    pub response_max_us: u64,
    pub service_p99_us: u64,
}

fn one() -> f64 {
    1.0
}

impl Interval {
    /// How many of something there were in a second.
    pub fn per_s(&self, count: u64) -> f64 {
        count as f64 / self.length_s
    }

    pub fn end_s(&self) -> f64 {
        self.second + self.length_s
    }
}

/// CPU and memory of one process over the measured phase.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ProcessUse {
    /// `n1` … or `load` for the process that offers the load.
    pub name: String,
    pub cpu_user_s: f64,
    pub cpu_system_s: f64,
    pub resident_peak_mib: f64,
}

/// The load's own honesty: how late it was itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScheduleLag {
    /// From the intended start to the send, of every operation.
    #[serde(skip, default = "latencies")]
    pub lag: Latencies,
    /// Intended but never sent, because the run ended first.
    pub unsent: u64,
}

/// What clients saw of a fault, all kinds of operations together.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Impact {
    /// Since the fault before it.
    pub before: Stage,
    pub during: Stage,
    /// Until the next fault.
    pub after: Stage,
    /// The longest time in which requests for keys with the same owners waited or failed, and none
    /// was acknowledged. Counts if it touches the fault.
    pub longest_outage_s: f64,
    /// The times of all stalled requests that ended between its begin and that of the next fault.
    #[serde(default)]
    pub stalled_s: f64,
    /// The trial has ended before that outage did.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub outage_goes_on: bool,
    /// From its beginning until clients were served as before: for one second nothing was lost, at
    /// least half as much was served, and nine tenths of it within the earlier p99. None: not in
    /// this trial.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovered_s: Option<f64>,
    /// Until half of the observers had marked a node as down because of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub noticed_s: Option<f64>,
    /// They did, but another fault may have been the cause.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub noticed_with_others: bool,
    /// The shares of the reads and of the writes that failed while it lasted.
    #[serde(default)]
    pub failed_shares: [f64; 2],
}

/// Operations that ended within some time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stage {
    pub acknowledged: u64,
    /// Failed or unknown.
    pub lost: u64,
    pub response_p50_us: u64,
    pub response_p99_us: u64,
    /// That of reads, and that of writes. 0 without any, and in older results.
    #[serde(default)]
    pub p99_by_kind_us: [u64; 2],
    /// Reads that began then. None: not judged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stale_reads: Option<u64>,
    /// Writes that were acknowledged then, and are missing at the end. None: not judged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_writes: Option<u64>,
}

/// One cell of the matrix, measured once. What `trial.json` skips is in the files beside it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trial {
    /// `001`, `002` … in the order of execution; names the trial's folder.
    pub id: String,
    pub cell: Cell,
    /// Trials of different choices with the same seed are a pair.
    pub seed: u64,
    /// How many were loaded. 0 in older results.
    #[serde(default)]
    pub records: u64,
    /// Length of the measured phase.
    pub measured_s: f64,
    /// Only for a YCSB file: from the start of that phase to the last answer that counts in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run_time_s: Option<f64>,
    /// The run was interrupted in the middle of it: shorter than it was meant to be.
    #[serde(default)]
    pub cut: bool,
    /// The keys of its load are linearizable, whatever R and W are.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub by_paxos: bool,
    /// Other nodes count for owners that are down.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sloppy: bool,
    /// Of concurrent writes, only the one with the latest timestamp stays.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub by_clocks: bool,
    /// Its load deletes records or lets them expire, so reads may rightly find nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub removes: bool,
    /// What held it up from outside; empty for a calm trial.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disturbed: Vec<String>,
    pub operations: Vec<OperationResult>,
    /// Response times by node that coordinated, all kinds together. An idle node's may be empty.
    #[serde(skip)]
    pub by_node: BTreeMap<String, Latencies>,
    #[serde(alias = "seconds")]
    pub series: Vec<Interval>,
    /// Acknowledgements that came during the measured phase, also for what was asked before it.
    /// Under overload that is less than what was asked in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub served: Option<u64>,
    pub processes: Vec<ProcessUse>,
    /// None for a simulated trial.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<MachineUse>,
    pub schedule: ScheduleLag,
    /// The offered rate was not reached, or the load stayed behind its schedule: latencies of an
    /// open loop then measure the backlog, not the store.
    pub saturated: bool,
    pub faults: Vec<FaultWindow>,
    /// Selected counters of the nodes' /metrics over the measured phase, summed over nodes.
    pub counters: BTreeMap<String, f64>,
    /// Realised share of requests on the top key and the top 1, 10 and 20 % of keys, in that order.
    pub realised_skew: Option<[f64; 4]>,
    /// Scalars of this trial besides its latencies, each name once.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<Measure>,
    /// The promises that were not kept.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub violations: Vec<Violation>,
    /// How soon writes were seen, in the order of time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub visibility: Vec<Visibility>,
    #[serde(default, skip_serializing_if = "Judged::is_empty")]
    pub judged: Judged,
    /// The values of metrics that were registered at run time, by name. For a report, also those
    /// that only the whole run tells.
    #[serde(skip)]
    pub values: BTreeMap<String, Value>,
    /// The scheduled rate in each second, if it is not that of the cell throughout.
    #[serde(skip)]
    pub offered_per_s: Vec<f64>,
    /// The attempts in each second, if clients have a timeout or retry.
    #[serde(skip)]
    pub attempts_per_s: Vec<f64>,
    /// When the measured phase began, in milliseconds since 1970. Virtual time begins at 0.
    #[serde(skip)]
    pub start_ms: Option<u64>,
    /// The operations by the second in which they were due, if the trial was read from its files.
    #[serde(skip)]
    pub read_seconds: Arc<[SecondHistograms]>,
    /// Those of its run, if it is part of a report.
    #[serde(skip)]
    pub aliases: Aliases,
}

impl Trial {
    pub(crate) fn faults_with(&self, effect: FaultEffect) -> impl Iterator<Item = &FaultWindow> {
        self.faults.iter().filter(move |it| it.kind.effects.contains(&effect))
    }

    pub(crate) fn measure(&self, name: &str) -> Option<&Measure> {
        self.measures.iter().find(|it| it.name == name)
    }

    /// Whether this counter of the nodes has grown.
    pub(crate) fn has_counted(&self, name: &str) -> bool {
        self.counters.get(name) > Some(&0.0)
    }
}

/// A promise that was not kept, and the fewest operations that show it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Violation {
    /// Its name, such as `linearizable`.
    pub promise: String,
    pub reason: String,
    /// A line for each operation.
    pub timeline: String,
}

/// Reads that began about so long after the acknowledgement of the last write of their key.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Visibility {
    pub after_ms: f64,
    pub reads: u64,
    /// The share that saw this write or a newer one.
    pub fresh: f64,
    /// The share that a model predicts. NaN, and null in files, where it does not apply.
    #[serde(deserialize_with = "super::machine::nan_if_null")]
    pub expected: f64,
}

/// Stands for the error messages that are counted together.
pub const OTHER_MESSAGES: &str = "other messages";
/// The backend of real processes.
pub const PROCESSES: &str = "processes";
/// The backend of virtual time.
pub const SIMULATION: &str = "simulation";
/// The label of a trial's coordinates that names its backend, in a run that has several.
pub const BACKEND_LABEL: &str = "backend";
/// The label that names the store under load, in a run that has several.
pub const TARGET_LABEL: &str = "target";
/// The label of trials that repeat a choice under another name, to see what chance alone does.
pub const TWIN_LABEL: &str = "twin";
/// The label of consistency levels that the numbers R and W do not describe.
pub const LEVEL_LABEL: &str = "level";
