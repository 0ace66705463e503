//! One trial with all its settings, and what follows from them.

use super::other_build::OtherBuild;
use super::shared_count;
use crate::settings::faults::Fault;
use crate::settings::offer::Arrivals;
use crate::settings::spec::{Backend, ClusterSpec, Load, MeasureKind, Phases, counts};
use crate::settings::target::TargetChoice;
use quorate_api::Level;
use quorate_config::{EngineConfig, SyncPolicy};
use quorate_report::record::{Cell, Mode};
use quorate_simulator::{DiskSpeed, Link};
use quorate_strategies::NodeId;
use quorate_workloads::{Kind, Workload};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

/// One trial, complete: nothing of the specification is asked again while it runs.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct Planned {
    pub cell: Cell,
    pub backend: Backend,
    /// The build that runs it, where that is not this one.
    #[serde(skip)]
    pub other_build: Option<OtherBuild>,
    pub target: TargetChoice,
    pub cluster: ClusterSpec,
    /// Of a simulation; real processes have the network and the disks that they have.
    pub network: Link,
    pub disk: DiskSpeed,
    pub workload: Workload,
    pub records: u64,
    pub load: Load,
    pub faults: Vec<Fault>,
    pub measure: Vec<MeasureKind>,
    pub seed: u64,
    /// Whether its seed decides who owns which key.
    pub draws_ring: bool,
    /// Of syncs, among all real cells: see [`Planned::phases`].
    pub longest_interval_s: f64,
    /// Whether each simulated disk serves one read at a time.
    pub serial_reads: bool,
}

impl Planned {
    /// Whether each write adds 1, to a counter or to a client's tally.
    pub fn counts(&self) -> bool {
        self.has_counters() || shared_count::is_used_by(&self.workload)
    }

    /// Whether the store keeps all keys as counters.
    pub fn has_counters(&self) -> bool {
        counts(&self.cluster.strategies)
    }

    /// Whether the experiment starts its servers, and so knows their settings.
    pub fn is_started(&self) -> bool {
        !self.target.build().is_external()
    }

    /// Whether writes wait for the disk.
    pub fn syncs_always(&self) -> bool {
        matches!(self.cluster.engine.sync(), Some((SyncPolicy::Always, _)))
    }

    /// Of a write before the load. Nodes refuse what could outlast a tombstone.
    pub fn loading_timeout_ms(&self) -> u32 {
        TIMEOUT_MS.min(self.cluster.timing.grace_ms())
    }

    /// Whether two trials with the same settings differ in their labels alone.
    pub(super) fn is_like(&self, other: &Planned) -> bool {
        (self.backend, &self.target) == (other.backend, &other.target)
            && (&self.workload, self.records) == (&other.workload, other.records)
            && self.faults == other.faults
            && self.operations() == other.operations()
            && self.other_build.is_none()
    }

    /// Whether two trials may run on one cluster with one set of loaded records.
    ///
    /// R and W travel with each request, so they do not matter here. Nor do fine adjustments,
    /// though they need a restart.
    pub fn shares_cluster(&self, other: &Planned) -> bool {
        let settings = |planned: &Planned| {
            let mut cluster = planned.cluster.without_adjustments();
            (cluster.replication.r, cluster.replication.w) = (Level::Quorum, Level::Quorum);
            cluster
        };
        let records = |planned: &Planned| {
            // What the operations do matters as little as the name.
            let loaded = &planned.workload;
            let size = (loaded.field_count, loaded.field_length, loaded.min_field_length);
            let names = (loaded.insert_order, loaded.key_prefix.clone());
            let drawn =
                [&loaded.key_size, &loaded.value_size, &loaded.field_size].map(Clone::clone);
            let numbers = (loaded.zero_padding, loaded.first_record);
            (planned.records, size, loaded.field_length_distribution, names, drawn, numbers)
        };
        let world = |planned: &Planned| (planned.backend, planned.network, planned.disk);
        // A trace changes which keys exist.
        [self, other].iter().all(|it| it.workload.trace.is_none())
            && world(self) == world(other)
            && (&self.target, &self.faults) == (&other.target, &other.faults)
            && settings(self) == settings(other)
            && self.load.data_center == other.load.data_center
            && self.load.connections == other.load.connections
            && self.load.context == other.load.context
            && records(self) == records(other)
    }
}

/// The most that is drawn for a turn of requests.
const LONGEST_TURN_S: f64 = 2.0;

impl Planned {
    /// Its own phases. The warm-up is longer by a drawn part of each period that a fault would
    /// otherwise meet at the same moment in every trial. Idle time would not do: engines also
    /// synchronise by the bytes that they have written.
    pub fn phases(&self, asked: Phases) -> Phases {
        let asked = self.limited(asked);
        let mut random = SplitMix64::seed_from_u64(!self.seed);
        let drawn_s =
            [self.turn_s(), self.longest_interval_s].map(|it| it * random.random::<f64>());
        Phases { warm_up_s: asked.warm_up_s + drawn_s.iter().sum::<f64>(), ..asked }
    }

    /// A turn of constant arrivals through all nodes and one, two or three replicas, if there are
    /// faults. N is a choice, and so must not move the requests against the faults.
    fn turn_s(&self) -> f64 {
        let is_regular = !self.faults.is_empty() && self.load.arrival == Arrivals::Constant;
        let turn = f64::from(self.cluster.nodes) * 6.0;
        match self.cell.mode {
            Mode::Open { rate } if is_regular => LONGEST_TURN_S.min(turn / rate),
            _ => 0.0,
        }
    }

    /// The interval of syncs, if it decides what a kill loses.
    fn risky_interval_ms(&self) -> Option<u64> {
        let (policy, ms) = self.cluster.engine.sync()?;
        (policy == SyncPolicy::Interval && self.kills_lose_writes()).then_some(ms)
    }

    /// Gives all real cells the longest interval of syncs that a kill meets, so that they work
    /// alike. A simulated cell has [`Planned::sync_phase_us`] instead.
    pub(crate) fn share_interval(cells: &mut [Self]) {
        let real = Vec::from_iter(cells.iter_mut().filter(|it| it.backend == Backend::Processes));
        let ms = real.iter().filter_map(|it| it.risky_interval_ms()).max().unwrap_or(0);
        real.into_iter().for_each(|it| it.longest_interval_s = ms as f64 / 1e3);
    }

    /// A drawn instant within the interval of syncs, at which simulated disks synchronise.
    pub fn sync_phase_us(&self) -> Option<u64> {
        let share: f64 = SplitMix64::seed_from_u64(self.seed.rotate_left(32)).random();
        Some((share * 1e3 * self.risky_interval_ms()? as f64) as u64)
    }

    /// Names a `sync_interval_ms` that was set, and that no cell uses.
    pub(crate) fn idle_interval(cells: &[Self]) -> Option<String> {
        let all = || cells.iter().filter_map(|it| it.cluster.engine.sync());
        let usual_ms = EngineConfig::default().sync()?.1;
        let is_used = |ms| all().any(|it| it == (SyncPolicy::Interval, ms));
        let (_, ms) = all().find(|(_, ms)| *ms != usual_ms && !is_used(*ms))?;
        Some(format!("note: `sync_interval_ms: {ms}` changes nothing without `sync: interval`"))
    }

    /// Says so if a simulated disk would take more records than a real one with the same limit.
    pub(crate) fn unmodelled_zeros(&self) -> Option<String> {
        let is_limit = |it: &Fault| matches!(it, Fault::Disk(it) if it.bytes_per_s.is_some());
        let is_simulated = self.backend == Backend::Simulation;
        (is_simulated && self.syncs_always() && self.faults.iter().any(is_limit)).then(|| {
            "note: a simulated disk counts only records against `bytes_per_s`. With `sync: \
             always`, a real log also writes zeros ahead of them, and may take half as many"
                .to_string()
        })
    }

    pub fn cuts_power(&self) -> bool {
        self.faults.iter().any(Fault::cuts_power)
    }

    /// Whether it has kills that take acknowledged writes from an honest disk.
    pub fn kills_lose_writes(&self) -> bool {
        let buffers = matches!(self.cluster.engine, EngineConfig::Btree(_));
        self.cluster.engine.sync().is_some_and(|(policy, _)| policy != SyncPolicy::Always)
            && (self.cuts_power()
                || buffers && self.faults.iter().any(|it| matches!(it, Fault::Kill(_))))
    }

    /// What a node must be started with. Without it, plain disks and clocks are measured.
    pub fn fault_flag(&self) -> Option<&'static str> {
        let has_links = !self.cluster.links.is_empty();
        let orders =
            (has_links || self.faults.iter().any(Fault::needs_orders)).then_some("--allow-faults");
        self.cuts_power().then_some("--allow-faults-and-power-cuts").or(orders)
    }

    /// Whether timestamps decide between concurrent writes.
    pub fn is_by_clocks(&self) -> bool {
        !self.keeps_siblings() && !self.has_counters()
    }

    pub fn keeps_siblings(&self) -> bool {
        self.cluster.strategies.conflict.build().keeps_concurrent() && !self.has_counters()
    }

    pub fn removes_records(&self) -> bool {
        // A trace may also read keys that never existed.
        self.workload.trace.is_some()
            || self.workload.share(|it| it.delete) > 0.0
            || self.workload.ttl_s.is_some()
    }

    /// Whether all keys of the load are linearizable.
    pub fn is_by_paxos(&self) -> bool {
        let begins = |digit| format!("{}{digit}", self.workload.key_prefix);
        (0..10).all(|digit| self.cluster.replication.is_linearizable(begins(digit).as_bytes()))
    }
}

impl Planned {
    /// Those of these nodes that the clients may ask.
    pub fn coordinators(&self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        if let Some(name) = &self.load.data_center {
            let locations = self.cluster.node_locations();
            nodes.retain(|id| locations.get(id.0 as usize - 1) == Some(name));
        }
        nodes
    }

    /// Names the levels where the numbers R and W do not tell them.
    pub(crate) fn level_label(&self) -> Option<String> {
        let replication = &self.cluster.replication;
        let (r, w) = (replication.r, replication.w);
        let is_needed = replication.is_per_center() || (r, w) != (r.plain(), w.plain());
        is_needed.then(|| if r == w { r.to_string() } else { format!("{r} / {w}") })
    }

    /// Whether every read intersects every write. None: R + W > N tells.
    pub fn quorums_intersect(&self) -> Option<bool> {
        let replication = &self.cluster.replication;
        let levels = |kinds: &[Kind], default: Level| {
            Vec::from_iter(kinds.iter().map(|kind| self.load.levels.of(*kind).unwrap_or(default)))
        };
        let reads = levels(&[Kind::Read, Kind::ReadModifyWrite], replication.r);
        let writes = levels(
            &[Kind::Update, Kind::Insert, Kind::ReadModifyWrite, Kind::Delete],
            replication.w,
        );
        if self.cluster.centers().len() == 1
            || reads.iter().chain(&writes).all(|it| *it == it.plain())
        {
            return None;
        }
        let is_at_home = self.load.data_center.is_some();
        Some(reads.iter().all(|r| writes.iter().all(|w| self.cluster.is_fresh(*r, *w, is_at_home))))
    }
}

/// Long, because the latency of loading does not matter and compactions may slow it down.
pub const TIMEOUT_MS: u32 = 30_000;

pub fn changes_members(faults: &[Fault]) -> bool {
    faults.iter().any(|fault| matches!(fault, Fault::Join(_) | Fault::Leave(_)))
}

/// Whether a trial reports `balance`: if the members change, or an axis changes the placement.
pub fn reports_balance(planned: &Planned) -> bool {
    let places = |axis: &String| axis.starts_with("strategies.partitioning");
    changes_members(&planned.faults) || planned.cell.labels.keys().any(places)
}
