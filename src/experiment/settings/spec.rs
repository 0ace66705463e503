//! What an experiment's YAML file says: plain data, one struct per block, every field with its
//! unit.

pub use super::offer::{Arrivals, ContextUse, Levels, Load, LoadMode, RouteSpec};
pub use quorate_report::record::MeasureKind;

use super::axes::Matrix;
use super::faults::Fault;
use super::hosts::Place;
use super::is_default;
use super::python::Paths;
use super::target::TargetChoice;
use quorate_config::{
    ClusterConfig, Limits, Profile, RedisCounts, RedisMulti, Replication, Strategies, Timing,
};
use quorate_report::plot::Description;
use quorate_report::record::{
    Axes, Conditions, PROCESSES, SIMULATION, Search, Span, Target, Wanted,
};
use quorate_simulator::{DiskSpeed, Link};
use quorate_strategies::Topology;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// An experiment: a question, a cluster and a load.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    /// Name of the results folder: lower-case letters, digits, `-` and `_`.
    pub name: String,
    /// The question in one sentence; printed above the answer.
    pub question: String,
    /// The objective. Default: the cheapest choice that meets all targets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<Wanted>,
    /// Conditions that every choice must meet, in the syntax of `answer.where`. The run exits with
    /// 1 if one is violated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expect: Option<Conditions>,
    /// Every random choice of the load and of the order of trials follows from it. The choices of
    /// one repeat get the same requests.
    #[serde(default = "one_seed")]
    pub seed: u64,
    #[serde(default)]
    pub backend: Backend,
    /// Another quorate build to run the nodes and the load: a path, or a map from a name to a path.
    /// Use it as a matrix axis to compare builds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub binary: Option<Binary>,
    /// Hosts to run on, each `NAME` or `NAME=ADDRESS`. Nodes listen on the address. Default: this
    /// machine.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
    /// How to reach a host: `ssh`, `slurm`, `kubernetes`, or a command such as
    /// `ip netns exec {host}`. Default: `ssh`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub launcher: Option<String>,
    /// Which hosts run nodes, and which generate load.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    /// Folder on each host for the program and the nodes' data. Default: `$TMPDIR` or `/var/tmp`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host_dir: Option<String>,
    /// Fields that override this file when it runs on hosts. Maps are merged, and `null` removes a
    /// field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with_hosts: Option<Map<String, Value>>,
    /// The store to measure. Default: `quorate`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub target: TargetChoice,
    #[serde(default)]
    pub cluster: ClusterSpec,
    /// Network model; simulation only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network: Option<Link>,
    /// Disk model; simulation only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<DiskSpeed>,
    #[serde(default)]
    pub workload: WorkloadRef,
    /// Records loaded before each trial. Default: the workload's `record_count`, or 1,000.
    #[serde(default)]
    #[schemars(range(min = 1, max = MOST_RECORDS))]
    pub records: Option<u64>,
    #[serde(default)]
    pub load: Load,
    #[serde(default)]
    pub phases: Phases,
    /// Axes with lists of values. Each combination is one cell. `operations: [100000]` ends a
    /// closed loop at that count, or at `measure_s` if that comes first. A `backend` may have its
    /// own settings, as in `[simulation, processes: {measure_s: 10, repeats: 1, only: [r=2]}]`.
    #[serde(default, skip_serializing_if = "Matrix::is_empty")]
    pub matrix: Matrix,
    /// Trials per cell. Repeats are interleaved: all cells run once before any runs again.
    #[serde(default = "one")]
    #[schemars(range(min = 1, max = 1_000))]
    pub repeats: u32,
    /// Order of trials within a repeat. Default: `shuffled` if there are repeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<Order>,
    /// Retries of a trial disturbed by other processes or CPU steal.
    /// Disturbed trials stay in the results. Each retry extends the run by at most a sixth, or by
    /// one trial.
    #[serde(default = "two")]
    #[schemars(range(max = 10))]
    pub retry_disturbed: u32,
    /// Run an A/A test: measure the first choice under two names, and ignore differences smaller
    /// than theirs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub noise_floor: bool,
    /// Vary the partitioning `seed` per repeat and load, so that results do not depend on one token
    /// placement. Default: true in simulation or if partitionings are compared, unless the
    /// partitioning has a `seed` other than 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw_rings: Option<bool>,
    /// Maximum number of trials. Default: 1,000.
    #[serde(default = "most_trials", skip_serializing_if = "is_most_trials")]
    #[schemars(range(min = 1))]
    pub max_trials: usize,
    /// Latency targets, checked for each trial.
    #[serde(default)]
    pub targets: Vec<Target>,
    /// Faults to inject during each measured phase.
    #[serde(default)]
    pub faults: Vec<Fault>,
    /// Run only trials that match these `name=value` filters, as with `--only`. Filters with the
    /// same name are alternatives.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub only: Vec<String>,
    /// Measurements to take in addition to latency.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measure: Vec<MeasureKind>,
    /// A Python file with strategies, or a list of them, relative to this file. Needs the Python
    /// package.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = []))]
    pub python: Paths,
    /// Each disk serves one read at a time, so that reads queue for it; simulation only. Otherwise
    /// all reads overlap.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = false))]
    pub serial_reads: bool,
    /// Combinations of the axes that do not run. Each is a list of filters, as under `only`.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = []))]
    pub exclude: Vec<Vec<String>>,
    /// Figures to draw before the automatic ones, with the options of `quorate plot`.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = []))]
    pub figures: Vec<Description>,
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = "both"))]
    pub stage: Stage,
    /// Before its first trial, each cluster serves the trials' workloads until its CPU time per
    /// operation is steady, but at most for so many seconds. This warms up a JVM. 0 turns it off.
    /// With `cluster.fresh: when_needed`, a primed cluster serves all its repeats in a row.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(range(min = 0, max = 86_400), extend("default" = 0.0))]
    pub prime_s: f64,
    /// Interval of the status lines on stderr; 0 turns them off. Default: 30.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 86_400))]
    pub status_s: Option<f64>,
    /// An axis, or a list of axes. Each combination of their values gets its own `answer`.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = []))]
    pub for_each: Axes,
    /// The relative difference in the metric of `answer` that does not matter, such as 0.05. A
    /// choice then wins if no other is better by more.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(range(min = 0, max = 1), extend("default" = 0.0))]
    pub tolerance: f64,
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = Search::default()))]
    pub search: Search,
    /// The seconds of each trial in which `targets` must hold, such as `10-20s`, or `worst-5s` for
    /// every window of 5 s. Default: the trial as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub targets_window: Option<Span>,
    /// The repeats that each `--add-repeats` has added to a finished run.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(length(max = 20), inner(range(min = 1, max = 1_000)), extend("default" = []))]
    pub added_repeats: Vec<u32>,
}

impl Experiment {
    /// How many servers are started. Another store may have more or fewer than `cluster.nodes`.
    pub fn servers(&self) -> u16 {
        self.target.build().servers(self.cluster.nodes)
    }

    /// Whether the run finds the highest rate itself: it is asked for, and no rate is given.
    pub fn searches_rate(&self) -> bool {
        let asked = self.answer.as_ref().is_some_and(Wanted::seeks_rate);
        let given = self.load.rate.is_some() || self.matrix.place("load.rate") != "load.rate";
        // Simulated nodes that need no time sustain every rate.
        let cost = "cluster.cpu_us_per_message";
        let has_limit =
            self.cluster.cpu_us_per_message > Some(0) || self.matrix.place(cost) != cost;
        asked
            && !given
            && self.load.mode == LoadMode::Open
            && !self.matrix.has_no_open_loop()
            && (self.backend == Backend::Processes || has_limit)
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

fn most_trials() -> usize {
    1_000
}

fn is_most_trials(it: &usize) -> bool {
    *it == most_trials()
}

/// Whether to load the records, to run the workload, or both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// Load the records before the workload.
    #[default]
    Both,
    /// Insert each record once into existing servers, and measure that.
    Load,
    /// Run the workload on records that existing servers already have.
    Run,
}

/// How nodes are run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Backend {
    /// Real processes of this program, on this machine or on `hosts`.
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
#[serde(untagged, expecting = "invalid binary; allowed: a path, or a name and a path")]
pub enum Binary {
    Path(String),
    Named(BTreeMap<String, String>),
}

/// Cluster size and node settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ClusterSpec {
    /// Number of nodes; at most 64 per host with `backend: processes`.
    #[schemars(range(min = 1, max = 1_000))]
    pub nodes: u16,
    /// Number of data centres, named `dc1`, `dc2` and so on. Nodes are assigned in blocks: with 5
    /// nodes in 2, `dc1` has nodes 1 to 3. Replicas are spread across data centres.
    #[schemars(range(min = 1, max = 100))]
    pub data_centers: u16,
    /// Names of the data centres, in place of `data_centers`. Default: those in `replication.n`, in
    /// alphabetical order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub locations: Vec<String>,
    /// Round-trip times added between data centres, such as `{east-west: 60ms}`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub links: BTreeMap<String, String>,
    /// Worker threads of each node's process.
    #[schemars(range(min = 1, max = 64))]
    pub threads: usize,
    /// Simulation only: CPU time in microseconds for each client request and peer message that a
    /// node receives. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub cpu_us_per_message: Option<u64>,
    pub fresh: Fresh,
    /// Replication factor and default consistency levels.
    pub replication: Replication,
    pub strategies: Strategies,
    pub engine: quorate_config::EngineConfig,
    /// Deadlines, heartbeats and gossip.
    pub timing: Timing,
    /// Sizes of keys and values, and requests in flight.
    pub limits: Limits,
    /// Use transparent huge pages. Saves some CPU time, but costs about 20 MiB per node and a short
    /// pause whenever memory grows.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub huge_pages: bool,
    /// Run with TLS and access control, using certificates made for this cluster. Default: only on
    /// remote hosts and on systems other than Linux, where `false` declares the network trusted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<bool>,
    /// Key prefixes with their own conflict strategy and defaults. A workload runs in the keyspace
    /// of its `key_prefix`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keyspaces: Vec<quorate_api::keyspace::Keyspace>,
    /// With `redis`, a new cluster has 16 Redis databases whose keys are all linearizable. An
    /// existing cluster gains databases 1 to 15, and database 0 keeps its keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// With `refuse`, a Redis `MSET`, `DEL` or `MULTI` block with several keys is refused, and a
    /// pipeline takes effect in order. With `batch`, they all run concurrently for different keys,
    /// and are atomic and ordered only for each key.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("default" = "refuse"))]
    pub redis_multi: Option<RedisMulti>,
    /// What becomes of the Redis commands `DEL`, `INCR`, `SADD` and `SREM` on keys that are not
    /// linearizable: `refuse`, or `estimate`, with which two clients can get the same count.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("default" = "refuse"))]
    pub redis_counts: Option<RedisCounts>,
    /// Threads that read, write and encrypt for the connections of Redis clients and of the Rust
    /// library. With 0, the thread that runs the protocol does that. Each needs a free core.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(range(min = 0, max = 64), extend("default" = 0))]
    pub io_threads: usize,
}

impl Default for ClusterSpec {
    fn default() -> Self {
        let ClusterConfig {
            replication,
            strategies,
            engine,
            timing,
            limits,
            huge_pages,
            keyspaces,
            profile,
            redis_multi,
            redis_counts,
            io_threads,
            ..
        } = Default::default();
        let fresh = Fresh::PerTrial;
        let (nodes, data_centers, threads) = (3, 1, 1);
        ClusterSpec {
            tls: None,
            nodes,
            data_centers,
            locations: Vec::new(),
            links: BTreeMap::new(),
            threads,
            cpu_us_per_message: None,
            fresh,
            replication,
            strategies,
            engine,
            timing,
            limits,
            huge_pages,
            keyspaces,
            profile,
            redis_multi,
            redis_counts,
            io_threads,
        }
    }
}

impl ClusterSpec {
    /// The members that the cluster begins with.
    pub fn topology(&self) -> Topology {
        let mut topology = Topology::first(self.nodes, 1);
        for (member, location) in topology.members.iter_mut().zip(self.node_locations()) {
            member.data_center = location;
        }
        topology
    }

    /// What each node's own file has under `cluster:`.
    pub fn config(&self) -> ClusterConfig {
        ClusterConfig {
            replication: self.node_replication(),
            strategies: self.strategies.clone(),
            engine: self.engine.clone(),
            timing: self.timing.clone(),
            limits: self.limits.clone(),
            huge_pages: self.huge_pages,
            keyspaces: self.keyspaces.clone(),
            profile: self.profile,
            redis_multi: self.redis_multi,
            redis_counts: self.redis_counts,
            io_threads: self.io_threads,
            ..ClusterConfig::default()
        }
    }

    /// With the defaults of its fine adjustments. A description names those last, and trials that
    /// differ only in them stay together in a round.
    pub(crate) fn without_adjustments(&self) -> ClusterSpec {
        let (mut it, usual) = (self.clone(), Timing::default());
        (it.replication.read_repair, it.strategies.selection) = Default::default();
        (it.timing.scrub_interval_s, it.timing.slow_ms) = (usual.scrub_interval_s, usual.slow_ms);
        it.limits.background_kib_per_s = None;
        (it.profile, it.redis_multi, it.redis_counts, it.io_threads) = Default::default();
        it
    }
}

/// When to start a new cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fresh {
    /// Only when settings or records differ, or the previous trial added or shortened records or
    /// killed a node. Faster, but trials inherit memory, caches and tables.
    WhenNeeded,
    /// For every trial, so that trials are independent.
    PerTrial,
}

/// A built-in workload (`a` to `f`, `mixgraph`, `shared_count`), a YAML, YCSB or trace file, or a
/// map of overrides to a `base`.
/// Paths are resolved against the experiment's folder, then the current folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "invalid workload; allowed: a name, a path, or a map of fields")]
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
    /// Idle time before a trial, to let flushes and compactions finish.
    #[schemars(range(min = 0, max = 86_400))]
    pub settle_s: f64,
    /// Warm-up under load. Latency is not recorded, but consistency violations count.
    #[schemars(range(min = 0, max = 86_400))]
    pub warm_up_s: f64,
    /// Length of the measured phase.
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

/// Whether all keys are counters.
pub fn counts(strategies: &quorate_config::Strategies) -> bool {
    strategies.conflict.build().is_counter()
}
