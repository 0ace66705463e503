//! A simulated cluster: its machines, the network between them, and the virtual time.

mod blocks;
mod consent;
mod cpu;
mod faults;
mod files;
mod founding;
mod keyspaces;
mod orders;
mod pending;
mod programs;
mod rebalance;
mod step;
mod topology;

pub use consent::consent_from_now;
pub(crate) use cpu::Cpu;
pub use faults::{Crash, StartOptions};
pub(crate) use files::{Edit, Files, Setting};
pub(crate) use founding::Search;
pub(crate) use orders::{Intent, Planned};
pub use rebalance::rebalance;
pub use step::set_serial_reads;
pub use topology::Change;

use crate::config::Config;
use crate::disk::Durability;
use crate::event_queue::EventQueue;
use crate::log::Log;
use crate::machine::{Machine, Process};
use crate::network::{Network, Packet};
use crate::note::Note;
use crate::page::Recorder;
use crate::random::{Purpose, stream};
use crate::stats::SimStats;
use bytes::Bytes;
use quorate_api::cluster::{Agreement, supported_features};
use quorate_api::factor::Factor;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Failure, Message, Reply, Request};
use quorate_protocol::topology::TopologyChange;
use quorate_protocol::{
    BadSettings, Boot, ClientTag, Event, Input, Node, Now, Output, Routing, Ticket, Timer,
};
use quorate_storage::Engine;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Record, Shown};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// An event in the queue.
#[derive(Debug)]
pub(super) enum SimEvent {
    /// A packet arrives at its node.
    Deliver(Packet),
    /// A new node starts, and joins the cluster.
    Start(NodeId),
    Order(Box<Planned>),
    /// The operator looks whether the cluster waits for him.
    Consent,
    /// An event for one process. It is dropped if that process has ended since.
    Process {
        node: NodeId,
        pid: u32,
        event: ProcessEvent,
    },
}

#[derive(Debug)]
pub(super) enum ProcessEvent {
    /// A client's request arrives.
    Request {
        tag: ClientTag,
        request: Request,
    },
    /// The CPU is free for the next request or packet.
    Worked,
    /// A record was read from the disk.
    Loaded {
        ticket: Ticket,
        key: Bytes,
        /// Without its wait for the disk.
        took_us: u64,
    },
    /// Records for another node were read from the disk.
    Scanned(Scan),
    /// An operator asks to change the topology.
    Change(TopologyChange),
    CreateKeyspace(Box<Keyspace>),
    Order(Box<quorate_api::order::Order>),
    /// An operator sets another replication factor.
    Resize(Factor, TopologyChange),
    /// The current commit has ended.
    Committed,
    /// The disk is synchronised, because `sync` is `interval`.
    Synced,
    /// The connection to a peer has closed.
    Disconnected(NodeId),
    /// The free space has changed.
    Space,
    /// A node without a cluster asks for one again.
    Seek,
    /// Another thread has computed a placement.
    Placed(Box<quorate_protocol::Placed>),
    /// Another thread has computed the results of programs.
    Prepared(Box<quorate_protocol::Preparation>),
    /// Another thread reads or loads blocks.
    BlockJob(quorate_protocol::BlockJob),
    BlockResult {
        result: quorate_protocol::BlockResult,
        is_load: bool,
    },
    Timer(Timer),
}

/// A range of records that a node reads for another node.
#[derive(Clone, Debug)]
pub(super) struct Scan {
    ticket: Ticket,
    after: Bytes,
    until: Bytes,
    limit: usize,
    bytes: usize,
}

/// A reply to a client, or an event that a node reports.
#[derive(Clone, Debug, PartialEq)]
pub enum SimOutput {
    Reply { tag: ClientTag, node: NodeId, reply: Reply },
    Event { node: NodeId, event: Event },
}

/// The error for an impossible action, such as stopping a node that is not running.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidAction {
    #[error("there is no node {found}; the cluster has n1 to n{nodes}")]
    NoSuchNode { found: NodeId, nodes: usize },
    #[error("{node} is not running")]
    NotRunning { node: NodeId },
    #[error("{node} is running; only a node that was stopped can be started")]
    Running { node: NodeId },
    #[error("{node} cannot start: {reason}")]
    CannotStart { node: NodeId, reason: String },
}

struct Client {
    node: NodeId,
    writes: bool,
}

/// A simulated cluster. The same configuration and the same calls always give the same outputs.
pub struct World {
    config: Config,
    /// How often a round has waited for its programs.
    pub(crate) preparations: u64,
    pub(crate) files: Files,
    /// An empty founder has heard no member in time, and has founded the cluster anew.
    pub(crate) may_have_forked: bool,
    /// When an empty founder last gave up its search.
    founded_us: Option<u64>,
    /// Of the latest epoch, with the nodes that join in it.
    members: Vec<NodeId>,
    /// Its cluster has overtaken the first one's epoch.
    follows_fork: bool,
    now_us: u64,
    queue: EventQueue<SimEvent>,
    network: Network,
    machines: Vec<Machine>,
    routing: Arc<Routing>,
    /// The first agreement, which a founding member knows even with an empty disk.
    founding: Option<Agreement>,
    /// Of the latest epoch, like the routing.
    removed: BTreeSet<NodeId>,
    is_moving: bool,
    keyspaces: Vec<Keyspace>,
    pub(crate) agreement: Option<Agreement>,
    pub(crate) recoveries: orders::Recoveries,
    /// What the key of each rollback shall show, by its request. None: that is impossible.
    pub(crate) rollbacks: BTreeMap<ClientTag, Option<Vec<Shown>>>,
    /// The record of each restore and rollback, by its request.
    pub(crate) restores: BTreeMap<ClientTag, Record>,
    /// Every replication factor so far. The one in effect is the last.
    pub(crate) factors: Vec<Factor>,
    /// Those that no longer apply, and since when.
    retired: Vec<(Factor, u64)>,
    /// When a move last began or ended, or a founder last gave up its search.
    pub(crate) moved_us: u64,
    /// When ranges last moved for another factor. `u64::MAX`: they still do.
    pub(crate) resized_us: Option<u64>,
    random: Xoshiro256PlusPlus,
    clients: BTreeMap<ClientTag, Client>,
    outputs: VecDeque<SimOutput>,
    /// Further inputs for the node that is handling one. They are handled at the same moment.
    inputs: VecDeque<Input>,
    /// A buffer for the output of one step. It is empty between two steps.
    output: Output,
    /// A buffer for the messages of one step, by receiver. It is empty between two steps.
    packets: Vec<(NodeId, Vec<Message>)>,
    /// None: nodes take every request at once.
    cpu_us_per_message: Option<u64>,
    /// Whether each disk serves one read at a time.
    has_serial_reads: bool,
    sync_phase_us: Option<u64>,
    log: Log,
    /// None: no page is being made.
    pub(crate) recorder: Option<Box<Recorder>>,
    stats: SimStats,
    /// When the last packet arrives that the tail of a distribution has delayed for very long.
    pub(crate) late_until_us: u64,
    /// How often blocks were loaded, and how many were damaged on their way.
    pub(crate) loads: u64,
    pub(crate) damaged_blocks: u64,
}

impl World {
    /// Creates a cluster, and starts all members.
    ///
    /// # Errors
    /// If the nodes refuse their settings.
    pub fn new(config: Config, log: Log) -> Result<World, BadSettings> {
        World::with_files(Files::default(), config, log, None)
    }

    pub(crate) fn with_files(
        files: Files,
        config: Config,
        log: Log,
        recorder: Option<Box<Recorder>>,
    ) -> Result<World, BadSettings> {
        let mut world = World::stopped(config, log)?;
        world.recorder = recorder;
        world.files.placing = files.placing;
        (world.files.programs, world.files.blocks) = (files.programs, files.blocks);
        let members = world.config.members.into();
        for node in world.ids().take(members).collect::<Vec<_>>() {
            world.boot(node).expect("settings were checked and an empty disk opens");
        }
        // The first starts are before any edit.
        world.files = files;
        Ok(world)
    }

    /// Creates a cluster, but starts no node.
    ///
    /// # Errors
    /// If the nodes refuse their settings.
    pub fn stopped(config: Config, log: Log) -> Result<World, BadSettings> {
        let settings = config.settings();
        if let Some(first) = settings.first() {
            first.check()?;
        }
        let routing = settings.first().map(Routing::new);
        let durability = Durability::of(&config.cluster.engine);
        let nodes = settings.len();
        let shared =
            settings.first().map(|it| it.shared().with_keyspaces(&config.cluster.keyspaces));
        let founding = shared.map(|it| Agreement::new(1, 0, supported_features(), it));
        let machine = |settings| Machine {
            features: supported_features(),
            agreement: founding.clone(),
            ..Machine::new(settings, durability, config.uptime_ms)
        };
        Ok(World {
            files: Files::default(),
            may_have_forked: false,
            founded_us: None,
            members: (1..=config.members.into()).map(NodeId).collect(),
            follows_fork: false,
            moved_us: 0,
            retired: Vec::new(),
            now_us: 0,
            queue: EventQueue::new(),
            network: Network::new(nodes, config.network, stream(config.seed, Purpose::Network)),
            machines: settings.into_iter().map(machine).collect(),
            routing: Arc::new(routing.ok_or(BadSettings::NotAMember(NodeId(1)))?),
            founding,
            keyspaces: config.cluster.keyspaces.clone(),
            agreement: None,
            recoveries: Default::default(),
            rollbacks: BTreeMap::new(),
            restores: BTreeMap::new(),
            removed: BTreeSet::new(),
            is_moving: false,
            random: config.random(Purpose::Machines),
            factors: vec![config.cluster.replication.factor()],
            resized_us: None,
            clients: BTreeMap::new(),
            outputs: VecDeque::new(),
            inputs: VecDeque::new(),
            output: Output::default(),
            packets: Vec::new(),
            cpu_us_per_message: None,
            has_serial_reads: false,
            sync_phase_us: None,
            log,
            recorder: None,
            stats: SimStats::default(),
            late_until_us: 0,
            loads: 0,
            damaged_blocks: 0,
            config,
            preparations: 0,
        })
    }

    pub fn now_us(&self) -> u64 {
        self.now_us
    }

    pub fn config(&self) -> &Config {
        &self.config
    }

    /// From its next start on, a node has a detector of its own.
    #[cfg(test)]
    pub(crate) fn set_detection(
        &mut self,
        id: NodeId,
        detection: quorate_strategies::Choice<quorate_strategies::Detection>,
    ) {
        self.machines[index(id)].settings.detection = detection;
    }

    /// Changes the settings with which each node starts next.
    #[cfg(test)]
    pub(crate) fn edit_settings(&mut self, edit: impl Fn(&mut quorate_protocol::Settings)) {
        self.machines.iter_mut().for_each(|it| edit(&mut it.settings));
    }

    pub fn stats(&self) -> &SimStats {
        &self.stats
    }

    pub fn log(&self) -> &Log {
        &self.log
    }

    #[inline]
    fn note(&mut self, note: Note) {
        self.log.note(self.now_us, format_args!("{note}"));
        self.record(|it, world| it.note(world, note));
    }

    /// Tells the recorder of a page what no note says. It cannot change the world.
    #[inline]
    pub(crate) fn record(&mut self, tell: impl FnOnce(&mut Recorder, &World)) {
        if self.recorder.as_ref().is_some_and(|it| it.is_on(self.now_us))
            && let Some(mut recorder) = self.recorder.take()
        {
            recorder.set_time(self.now_us);
            tell(&mut recorder, self);
            self.recorder = Some(recorder);
        }
    }

    /// The placement of the latest epoch.
    pub(crate) fn routing(&self) -> &Arc<Routing> {
        &self.routing
    }

    /// All ids, ascending: 1 to the number of nodes.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.machines.len() as u64).map(NodeId)
    }

    /// The preference list of a key.
    pub fn owners(&self, key: &[u8]) -> &[NodeId] {
        self.routing.owners(key)
    }

    /// The storage key for the record of a client's key.
    pub fn storage_key(&self, key: &[u8]) -> Bytes {
        self.routing.storage_key(key)
    }

    /// The placement for a node with these settings. All nodes of an epoch share the same object.
    fn routing_for(&self, Machine { settings, agreement, .. }: &Machine) -> Arc<Routing> {
        // Nodes that a recovery has given up count their own epochs.
        if settings.topology.epoch == self.routing.epoch() && !self.recoveries.is_ordered {
            return Arc::clone(&self.routing);
        }
        Arc::new(Routing::agreed(settings, agreement.as_ref()))
    }

    /// Counts the bytes of all packets from now on.
    pub fn count_bytes(&mut self) {
        self.stats.count_bytes();
    }

    /// A running node. It may be paused.
    pub fn node(&self, id: NodeId) -> Option<&Node> {
        let machine = self.machine(id).ok().filter(|it| it.search.is_none())?;
        machine.process.as_ref().map(|process| &process.node)
    }

    pub fn is_paused(&self, id: NodeId) -> bool {
        let process = self.machine(id).ok().and_then(|machine| machine.process.as_ref());
        process.is_some_and(|process| process.paused.is_some())
    }

    /// The incarnation and actor id of a node's last start.
    pub fn boot_of(&self, id: NodeId) -> Option<Boot> {
        self.machine(id).ok()?.boot
    }

    /// What the clocks of a machine show.
    pub(crate) fn now_of(&self, id: NodeId) -> Option<Now> {
        Some(crate::clock::read(&self.machine(id).ok()?.clock, self.now_us))
    }

    /// The disk of a machine. The node does not have to run.
    pub fn disk(&self, id: NodeId) -> Result<&dyn Engine, InvalidAction> {
        self.machine(id).map(|machine| &machine.disk as &dyn Engine)
    }

    /// Takes the next output.
    pub fn next_output(&mut self) -> Option<SimOutput> {
        let output = self.outputs.pop_front()?;
        if let SimOutput::Reply { tag, node, .. } = output {
            self.note_reply(node, tag);
        }
        Some(output)
    }

    /// Sends a client's request to a node. It arrives at once. If the node is not running, the
    /// request fails. If the node is paused, it handles the request after the pause.
    ///
    /// # Errors
    /// If there is no such node.
    pub fn submit(
        &mut self,
        node: NodeId,
        tag: ClientTag,
        request: Request,
    ) -> Result<(), InvalidAction> {
        let running = self.machine(node)?.process.is_some();
        self.note(Note::Request(tag, node, &request));
        if !running {
            let reply = Reply::Failed(Failure::Disconnected { maybe_done: false });
            self.record(|it, world| it.reply(world, tag, &reply));
            self.outputs.push_back(SimOutput::Reply { tag, node, reply });
            return Ok(());
        }
        let writes = !request.operation.is_read();
        self.clients.insert(tag, Client { node, writes });
        self.request_arrives(node, tag, request);
        Ok(())
    }

    /// Handles the next event if its time is not after `until_us`. Otherwise sets the virtual time
    /// to `until_us`, and returns false.
    pub fn advance(&mut self, until_us: u64) -> bool {
        let Some((at_us, event)) = self.queue.pop(until_us) else {
            self.now_us = self.now_us.max(until_us);
            return false;
        };
        self.now_us = self.now_us.max(at_us);
        self.stats.events += 1;
        match event {
            SimEvent::Deliver(packet) => self.packet_arrives(packet),
            SimEvent::Start(node) => self.start_joining(node),
            SimEvent::Order(planned) => self.give_order(*planned),
            SimEvent::Consent => self.consent(),
            SimEvent::Process { node, pid, event } if self.runs(node, pid) => {
                self.dispatch(node, event);
            }
            SimEvent::Process { .. } => {}
        }
        true
    }

    /// Adds an event for the current process of a node to the queue.
    fn schedule(&mut self, at_us: u64, node: NodeId, event: ProcessEvent) {
        let pid = self.machines[index(node)].pid;
        self.queue.push(at_us, SimEvent::Process { node, pid, event });
    }

    /// Whether a process of a node is still running.
    fn runs(&self, node: NodeId, pid: u32) -> bool {
        let machine = &self.machines[index(node)];
        machine.process.is_some() && machine.pid == pid
    }

    fn check(&self, id: NodeId) -> Result<usize, InvalidAction> {
        let nodes = self.machines.len();
        let known = (1..=nodes as u64).contains(&id.0);
        known.then(|| index(id)).ok_or(InvalidAction::NoSuchNode { found: id, nodes })
    }

    fn machine(&self, id: NodeId) -> Result<&Machine, InvalidAction> {
        self.check(id).map(|index| &self.machines[index])
    }

    fn machine_mut(&mut self, id: NodeId) -> Result<&mut Machine, InvalidAction> {
        self.check(id).map(|index| &mut self.machines[index])
    }

    /// The running process of a node.
    fn process_mut(&mut self, id: NodeId) -> Result<&mut Process, InvalidAction> {
        let process = self.machine_mut(id)?.process.as_mut();
        process.ok_or(InvalidAction::NotRunning { node: id })
    }
}

/// The index of a node's machine. Ids begin at 1.
fn index(node: NodeId) -> usize {
    node.0 as usize - 1
}
