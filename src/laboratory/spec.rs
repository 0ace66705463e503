//! What an experiment's YAML file says: plain data, one struct per block, every field with its
//! unit.
//!
//! `parse` reads it, `validate` checks what a type cannot say, and `matrix` multiplies it into
//! trials.

use crate::axes::Matrix;
pub use crate::faults::kinds::Fault;
pub use crate::offer::{Arrivals, ContextUse, Levels, Load, LoadMode, RouteSpec};
use crate::target::TargetChoice;
use quorate_config::{ClusterConfig, Limits, Replication, Strategies, Timing};
use quorate_report::answer::{Conditions, Wanted};
pub use quorate_report::measure::MeasureKind;
use quorate_report::trial::{PROCESSES, SIMULATION, Target};
use quorate_simulator::{DiskSpeed, Link};
use quorate_strategies::Topology;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// One question, the cluster that answers it, and the load that asks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Spec {
    /// Names the folder of the results: lower-case letters, digits, `-` and `_`.
    pub name: String,
    /// The question in one sentence; printed above the answer.
    pub question: String,
    /// Which choice is the best one. None: the cheapest that meets all targets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<Wanted>,
    /// What must hold for every choice, in the words of `answer.where`: with it an experiment is a
    /// test, and its exit code is 1 if one condition does not hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expect: Option<Conditions>,
    /// Every random choice of the load and of the order of trials follows from it.
    #[serde(default = "one_seed")]
    pub seed: u64,
    #[serde(default)]
    pub backend: Backend,
    /// Another build of quorate that runs the trials, with its own nodes and its own load: its
    /// path, or a name and its path. As an axis it compares builds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub binary: Option<Binary>,
    /// Which store is under load: the cluster of this experiment, or another one to compare with.
    #[serde(default, skip_serializing_if = "is_quorate")]
    pub target: TargetChoice,
    #[serde(default)]
    pub cluster: ClusterSpec,
    /// Every link between two nodes; simulation only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network: Option<Link>,
    /// Every node's disk; simulation only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<DiskSpeed>,
    #[serde(default)]
    pub workload: WorkloadRef,
    /// Records in the store before the first operation. By default the workload's `record_count`,
    /// which is 1,000 unless it says otherwise.
    #[serde(default)]
    #[schemars(range(min = 1, max = MOST_RECORDS))]
    pub records: Option<u64>,
    #[serde(default)]
    pub load: Load,
    #[serde(default)]
    pub phases: Phases,
    /// Lists of values: one trial for each element of their product.
    #[serde(default, skip_serializing_if = "Matrix::is_empty")]
    pub matrix: Matrix,
    /// How often each cell is measured. Repeats are interleaved: all cells once, then all cells
    /// again.
    #[serde(default = "one")]
    #[schemars(range(min = 1, max = 1_000))]
    pub repeats: u32,
    /// Without a word: shuffled where there are repeats, so that no choice always comes first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<Order>,
    /// How often a trial is measured again that other programs, other machines or a late load
    /// disturbed. It stays in the record, and counts only if too few were calm. Each makes a run at
    /// most a sixth longer, or one trial.
    #[serde(default = "two")]
    #[schemars(range(max = 10))]
    pub retry_disturbed: u32,
    /// Measure the first choice twice under two names. What chance makes of the pair is then the
    /// smallest difference that the answer believes in.
    #[serde(default, skip_serializing_if = "is_false")]
    pub noise_floor: bool,
    /// Give each trial another `seed` of the partitioning, so that no one ring decides the answer.
    #[serde(default, skip_serializing_if = "is_false")]
    pub draw_rings: bool,
    /// A matrix that makes more trials than this is refused. Without a word: 1,000.
    #[serde(default = "most_trials", skip_serializing_if = "is_most_trials")]
    #[schemars(range(min = 1))]
    pub max_trials: usize,
    /// Response times that each trial is held against.
    #[serde(default)]
    pub targets: Vec<Target>,
    /// What is done to the nodes during each measured phase.
    #[serde(default)]
    pub faults: Vec<Fault>,
    /// Run only the trials that match each `name=value`, or one of several with the same name, as
    /// with `--only`. Those of the command line are added to the copy of the file in the results.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub only: Vec<String>,
    /// What is measured besides latencies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measure: Vec<MeasureKind>,
}

impl Spec {
    /// How many servers are started. Another store may have more or fewer than `cluster.nodes`.
    pub fn servers(&self) -> u16 {
        self.target.build().servers(self.cluster.nodes)
    }

    /// Whether the run finds the highest rate itself: it is asked for, and no rate is given.
    pub fn searches_rate(&self) -> bool {
        let asked = self.answer.as_ref().and_then(|answer| answer.highest.as_deref());
        let given = self.load.rate.is_some() || self.matrix.place("load.rate") != "load.rate";
        asked == Some("rate")
            && !given
            && self.load.mode == LoadMode::Open
            && !self.matrix.has_no_open_loop()
            && self.backend == Backend::Processes
    }
}

fn one_seed() -> u64 {
    1
}

pub(crate) const MOST_RECORDS: u64 = 1_000_000_000;

fn one() -> u32 {
    1
}

fn two() -> u32 {
    2
}

fn is_false(it: &bool) -> bool {
    !it
}

fn is_quorate(it: &TargetChoice) -> bool {
    *it == TargetChoice::default()
}

fn most_trials() -> usize {
    1_000
}

fn is_most_trials(it: &usize) -> bool {
    *it == most_trials()
}

/// What the nodes are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Backend {
    /// Real processes of this program on loopback sockets.
    #[default]
    Processes,
    /// The same nodes in virtual time, in this process: up to 1,000 of them, and repeatable.
    Simulation,
}

impl Backend {
    /// The word in YAML, titles and labels.
    pub fn name(self) -> &'static str {
        match self {
            Backend::Processes => PROCESSES,
            Backend::Simulation => SIMULATION,
        }
    }

    /// The largest cluster that it can run.
    pub fn most_nodes(self) -> u16 {
        match self {
            Backend::Processes => 64,
            Backend::Simulation => 1_000,
        }
    }
}

/// A program, and the name that tables give it: without one its path.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "no program; allowed: its path, or a name and its path")]
pub enum Binary {
    Path(String),
    Named(BTreeMap<String, String>),
}

/// How many nodes there are, and the settings that all of them have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ClusterSpec {
    /// At most 64 with `backend: processes`.
    #[schemars(range(min = 1, max = 1_000))]
    pub nodes: u16,
    /// They are in so many data centres, `dc1`, `dc2` …, in blocks of equal size: of 5 nodes in 2,
    /// `dc1` has nodes 1 to 3. The copies of a key are in different ones, as far as there are
    /// enough. Faults can hit one as a whole, or its links to the others.
    #[schemars(range(min = 1, max = 100))]
    pub data_centers: u16,
    /// Worker threads of each node's process.
    #[schemars(range(min = 1, max = 64))]
    pub threads: usize,
    pub fresh: Fresh,
    /// How many nodes store a key, and how many of them a request waits for.
    pub replication: Replication,
    pub strategies: Strategies,
    pub engine: quorate_config::EngineConfig,
    /// Deadlines, heartbeats and gossip.
    pub timing: Timing,
    /// Sizes of keys and values, and requests in flight.
    pub limits: Limits,
    /// Whether nodes ask for transparent huge pages. That saves some processor time, and costs
    /// each node about 20 MiB and a short pause whenever its memory grows.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub huge_pages: bool,
}

impl Default for ClusterSpec {
    fn default() -> Self {
        let ClusterConfig { replication, strategies, engine, timing, limits, huge_pages } =
            Default::default();
        let fresh = Fresh::PerTrial;
        let (nodes, data_centers, threads) = (3, 1, 1);
        ClusterSpec {
            nodes,
            data_centers,
            threads,
            fresh,
            replication,
            strategies,
            engine,
            timing,
            limits,
            huge_pages,
        }
    }
}

impl ClusterSpec {
    /// The members that the cluster begins with.
    pub fn topology(&self) -> Topology {
        Topology::first(self.nodes, self.data_centers)
    }

    /// What each node's own file has under `cluster:`.
    pub fn config(&self) -> ClusterConfig {
        ClusterConfig {
            replication: self.replication.clone(),
            strategies: self.strategies.clone(),
            engine: self.engine.clone(),
            timing: self.timing.clone(),
            limits: self.limits.clone(),
            huge_pages: self.huge_pages,
        }
    }
}

/// When a trial gets a cluster of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fresh {
    /// When its settings or its records differ from the trial before, or when that trial added or
    /// shortened records, or killed a node. Other trials share a cluster. That is quicker, but
    /// each inherits the memory, the caches and the tables of those before it.
    WhenNeeded,
    /// Always, so that trials are independent. Costs a start and a loading phase each time.
    PerTrial,
}

/// A workload by name (`a` to `f`), by file, or as a map of changes to a named `base`. A file's
/// path is relative to the experiment's folder, and to the current one where nothing is there.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "no workload; allowed: a name, a path, or a map of fields")]
pub enum WorkloadRef {
    Named(String),
    Inline(#[schemars(with = "quorate_workloads::Overrides")] Map<String, Value>),
}

impl Default for WorkloadRef {
    fn default() -> Self {
        WorkloadRef::Named("a".to_string())
    }
}

/// The lengths of a trial's phases, in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Phases {
    /// Idle time before a trial, in which flushes and compactions of the one before can end.
    #[schemars(range(min = 0, max = 86_400))]
    pub settle_s: f64,
    /// Load that is offered but not measured. A promise that it breaks is broken all the same.
    #[schemars(range(min = 0, max = 86_400))]
    pub warm_up_s: f64,
    /// Load that is counted.
    #[schemars(range(min = 0.1, max = 86_400))]
    pub measure_s: f64,
}

impl Default for Phases {
    fn default() -> Self {
        Phases { settle_s: 0.5, warm_up_s: 2.0, measure_s: 10.0 }
    }
}

/// In which order the trials of one repeat run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Order {
    Listed,
    /// Shuffled by the seed. Trials that share a cluster stay together.
    Shuffled,
}
