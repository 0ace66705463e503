//! One machine: a disk, two clocks, and the node's process while it runs.

use super::disk::{Disk, Durability};
use super::world::{Cpu, Search, SimEvent};
use quorate_api::Message;
use quorate_api::cluster::{Agreement, Features};
use quorate_faults::{Clock, DiskFault, MessageKind};
use quorate_protocol::topology::{ClusterState, EpochState};
use quorate_protocol::{Boot, Node, Settings, Ticket, Timer};
use quorate_storage::Write;
use quorate_strategies::NodeId;
use rand::{Rng, RngExt};

/// Kinds of timers, one pending each.
const TIMERS: usize = 4;

pub(super) struct Machine {
    /// Of the node's next start.
    pub settings: Settings,
    /// What the installed release supports.
    pub features: Features,
    /// Persisted with the members.
    pub agreement: Option<Agreement>,
    pub disk: Disk,
    pub clock: Clock,
    pub durability: Durability,
    /// Its slowness and its errors. What is lost and what finds no space, the disk knows itself.
    pub disk_fault: DiskFault,
    /// So many of a hundred reads fail. Commits do not.
    pub flaky_percent: u8,
    pub space: quorate_protocol::Space,
    pub process: Option<Process>,
    /// While it has one, the node of its process takes no step.
    pub search: Option<Search>,
    /// The disk holds all that this node has acknowledged: it was there when the cluster began.
    pub is_formatted: bool,
    /// The disk was replaced, and its node has not been admitted since.
    pub is_blank: bool,
    /// The disk is an image that was put back.
    pub is_image: bool,
    /// Its search has ended with a new cluster, which has no data to lose yet.
    pub has_founded: bool,
    /// It was stopped before its node had joined, so that does not start by itself.
    pub is_off: bool,
    /// Its node has heard that it is no member any more.
    pub has_left: bool,
    /// An earlier process has heard that the cluster has recovered without it.
    pub is_fenced: bool,
    /// What was persisted of the last start.
    pub boot: Option<Boot>,
    /// Of the start before that, until a node has read its journal.
    pub previous_actor: Option<u64>,
    /// Of the last process; each start has the next one.
    pub pid: u32,
    /// Its peers keep their messages for its next process, since it was killed at this time.
    pub killed_us: Option<u64>,
    pub power_cuts: u64,
    /// What its folder knew at the last snapshot.
    pub image: Option<Box<Image>>,
}

#[derive(Clone)]
pub(super) struct Image {
    state: EpochState,
    boot: Option<Boot>,
    flags: [bool; 4],
}

pub(super) struct Process {
    pub node: Node,
    timers: [Option<u64>; TIMERS],
    /// For each timer, the time of the event that was scheduled last.
    pub timer_events_us: [u64; TIMERS],
    /// Messages for peers that were killed, and until when they are kept.
    pub outbox: Vec<(u64, NodeId, Vec<Message>)>,
    pub cpu: Cpu,
    /// With serial reads, when the disk has served those that wait.
    pub reads_until_us: u64,
    pub saves: Saves,
    /// The commit that is running.
    pub committing: Option<Saves>,
    /// Whether a synchronisation by interval is pending.
    pub syncs: bool,
    /// Set while the process is paused: the events that it has missed.
    pub paused: Option<Vec<SimEvent>>,
    /// Since when the monotonic clock stands still, too.
    pub suspended_us: Option<u64>,
}

/// Records that wait for their commit.
#[derive(Default)]
pub(super) struct Saves {
    pub tickets: Vec<Ticket>,
    pub writes: Vec<Write>,
}

impl Process {
    pub fn new(node: Node) -> Self {
        Process {
            node,
            timers: [None; TIMERS],
            timer_events_us: [0; TIMERS],
            outbox: Vec::new(),
            cpu: Cpu::default(),
            reads_until_us: 0,
            saves: Saves::default(),
            committing: None,
            syncs: false,
            paused: None,
            suspended_us: None,
        }
    }

    pub fn timer(&mut self, timer: Timer) -> &mut Option<u64> {
        &mut self.timers[timer as usize]
    }
}

impl Machine {
    pub fn new(settings: Settings, durability: Durability, uptime_ms: u32) -> Self {
        Machine {
            disk: Disk::new(format!("disk of {}", settings.id), durability),
            settings,
            features: Features::new(),
            agreement: None,
            clock: Clock::with_uptime(u64::from(uptime_ms) * 1_000),
            durability,
            disk_fault: DiskFault::default(),
            flaky_percent: 0,
            space: quorate_protocol::Space::Enough,
            process: None,
            search: None,
            is_formatted: true,
            is_blank: false,
            is_image: false,
            has_founded: false,
            is_off: false,
            has_left: false,
            is_fenced: false,
            boot: None,
            previous_actor: None,
            pid: 0,
            killed_us: None,
            power_cuts: 0,
            image: None,
        }
    }

    /// Takes the state of a cluster for the next start.
    pub fn adopt(&mut self, state: EpochState) {
        state.members.apply(&mut self.settings);
        self.settings.follow_factor(state.agreement.as_ref());
        self.agreement = state.agreement;
    }

    pub(crate) fn take_snapshot(&mut self) {
        let state = EpochState::new(ClusterState::of(&self.settings), self.agreement.clone());
        let flags = [self.is_formatted, self.is_blank, self.has_founded, self.is_fenced];
        if self.disk.take_snapshot() {
            // A node that has not found its cluster yet has nothing to come back with.
            let has_run = self.search.is_none() && self.boot.is_some();
            self.image = has_run.then(|| Image { state, boot: self.boot, flags }.into());
        }
    }

    /// Fills an empty disk with all of the snapshot. False: there is no image.
    pub(crate) fn restore_image(&mut self) -> bool {
        let Some(Image { state, boot, flags }) = self.image.as_deref().cloned() else {
            return false;
        };
        self.disk.restore(&[]);
        self.adopt(state);
        (self.boot, self.has_left, self.is_image) = (boot, false, true);
        [self.is_formatted, self.is_blank, self.has_founded, self.is_fenced] = flags;
        true
    }

    /// Added to a read or a synchronisation.
    pub fn slow_us(&self, kind: MessageKind, random: &mut impl Rng) -> u64 {
        self.disk_fault.slow.map_or(0, |slow| slow.sample(kind, random))
    }

    pub(crate) fn read_fails(&self, random: &mut impl Rng) -> bool {
        self.disk_fails(random)
            || self.flaky_percent > 0 && random.random_range(0..100) < self.flaky_percent
    }

    /// Whether the next access to the disk fails.
    pub(crate) fn disk_fails(&self, random: &mut impl Rng) -> bool {
        let errors = self.disk_fault.errors;
        errors > 0.0 && random.random::<f64>() < errors
    }
}
