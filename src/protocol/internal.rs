//! The one way into a node, which the server and the simulator share.
//!
//! ```text
//!   Start ──► start ──► Node        Signal ──► step ──► Output
//! ```
//!
//! [`Input`] and [`Effect`] are exhaustive, so [`Signal`] and [`Output`] hold what they cannot.
//! This is plumbing for the other crates of this project. It may change in any release.

use crate::{BadSettings, Boot, ClientTag, Effect, Input, Node, Now, Placed, Placing};
use crate::{Preparation, Routing, Settings, Space};
use quorate_api::RequestId;
use quorate_api::cluster::{Agreement, Features};
use quorate_api::guarantees::Defaults;
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::trace::Step;
use quorate_storage::{Engine, Write};
use quorate_strategies::NodeId;
use std::sync::Arc;

pub use crate::context::purpose::Purpose;
pub use crate::context::watch::{Decision, Holding, Sight, Watched};
pub use crate::context::watch::{ballots, coming_owners, owners_at, place_of, token_of};
pub use crate::jobs::summary::journal::{TORN, is_entry as ends_round};
pub use crate::replica::blocks::{BlockJob, BlockResult, BlockSizes};
pub use crate::streaming::witnesses::Marks;
pub use crate::time::passed_time::{Age, Uptime};

/// All that a node is told when it starts.
pub struct Start {
    pub settings: Settings,
    /// The placement for these settings, if the shell has it already.
    pub routing: Option<Arc<Routing>>,
    pub boot: Boot,
    /// What its release supports.
    pub features: Features,
    /// The keyspaces of its file. It creates those that the cluster lacks.
    pub declared: Vec<Keyspace>,
    pub disk: Disk,
    pub shell: Shell,
}

/// What the data folder holds.
pub struct Disk {
    pub data: Data,
    pub age: Age,
    /// It was created empty, and no process has got [`Task::KeepAdmission`] since.
    pub is_blank: bool,
    /// An empty engine is no accident, as when it keeps nothing across a restart.
    pub may_be_empty: bool,
    /// The keyspaces with which the cluster was founded.
    pub founding: Vec<Keyspace>,
    pub fingerprint: u64,
    /// As of the last [`Effect::Topology`].
    pub agreement: Option<Agreement>,
    /// None: no node has run on it.
    pub marks: Option<Marks>,
    /// Whether each commit is synchronised without being asked to.
    pub suits_paxos: bool,
    pub space: Space,
    /// An earlier process has got [`Task::KeepFence`].
    pub is_fenced: bool,
    /// The epoch of the unknown members that have called an earlier process.
    pub outdated_by: Option<u64>,
}

/// What the engine holds at the start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Data {
    Whole,
    /// Acknowledged writes may have counted on what it lacks.
    Lost,
    /// It has read a part of its data from the others, and has lost nothing since.
    Partial,
    /// The node has never run.
    Unused,
}

/// What the shell does for the node, and asks of it.
#[derive(Default)]
pub struct Shell {
    pub uptime: Uptime,
    /// It carries out [`Task::Place`].
    pub computes_placements: bool,
    /// It carries out [`Task::Block`].
    pub blocks: Option<BlockSizes>,
    /// It takes [`Output::steps`].
    pub explains_requests: bool,
    /// It takes [`Output::watched`].
    pub watches: bool,
    /// Each step asserts the invariants, and a panic has this name.
    pub audited_as: Option<String>,
}

/// Anything that happens to a node.
#[derive(Debug)]
pub enum Signal {
    Input(Input),
    /// An operator's order. The reply is that of a write.
    Order(ClientTag, Box<Order>),
    /// The defaults in the hello of a peer.
    Introduced(NodeId, Defaults),
    /// The result of [`Task::Place`].
    Placed(Box<Placed>),
    /// The shell has finished the [`Task::Prepare`] of this round, or given it up.
    Prepared(RequestId),
    /// The result of [`Task::Block`].
    Block(BlockResult),
    /// Follows the result of each load, once its thread may begin another one.
    LoaderFree,
}

impl From<Input> for Signal {
    #[inline]
    fn from(input: Input) -> Signal {
        Signal::Input(input)
    }
}

/// All that the shell must do. Each step appends to it.
#[derive(Debug, Default)]
pub struct Output {
    /// In their order.
    pub effects: Vec<Effect>,
    /// In any order, but not before the effects of their step.
    pub tasks: Vec<Task>,
    /// What has become of clients' requests. Those of a request come no later than its reply.
    pub steps: Vec<(ClientTag, Step)>,
    /// What the node has done between its effects.
    pub watched: Vec<Watched>,
}

/// Work that is rare, or for another thread.
#[derive(Debug)]
pub enum Task {
    /// Compute a placement, and answer with [`Signal::Placed`].
    Place(Placing),
    /// Compute the results of programs, and answer with [`Signal::Prepared`].
    Prepare(Preparation),
    /// Run it on a thread that may wait for the disk, and answer with [`Signal::Block`].
    Block(BlockJob),
    /// The cluster has recovered without this node. Remember that for [`Disk::is_fenced`].
    KeepFence,
    /// The folder is no longer [blank](Disk::is_blank).
    KeepAdmission,
}

/// Starts a node, with its first effects.
///
/// # Errors
/// If the settings are invalid.
pub fn start(start: Start, now: Now, out: &mut Output) -> Result<Node, BadSettings> {
    Node::start(start, now, out)
}

/// Lets a node handle one signal.
#[inline]
pub fn step(node: &mut Node, now: Now, signal: Signal, out: &mut Output) {
    node.take_signal(now, signal, out);
}

/// Makes a node keep its Merkle summary in its engine. Call it before the first step, and then
/// [`seal`] each round. `previous` is the actor of the last process, if nothing else has changed
/// the engine since. False: what that has kept does not count, and the node builds a new summary.
pub fn resume_journal(node: &mut Node, engine: &dyn Engine, previous: Option<u64>) -> bool {
    node.resume_journal(engine, previous)
}

/// Adds the writes that must follow all saves so far, in the same commit. If that is too large,
/// each part before the one that [`ends_round`] must put [`TORN`], and that one must remove it.
#[inline]
pub fn seal(node: &mut Node, is_last: bool, out: &mut Vec<Write>) {
    node.seal(is_last, out);
}

/// Tells a node whether requests have ceased. Then its jobs may use the whole machine.
#[inline]
pub fn set_idle(node: &mut Node, is_idle: bool) {
    node.set_idle(is_idle);
}

/// Tells a node how many requests and messages wait for its CPU. It reports them to selectors.
#[inline]
pub fn set_backlog(node: &mut Node, waiting: usize) {
    node.selecting().backlog = waiting;
}

/// Precedes [`Input::Loaded`] with the time that the read took, without its wait in any queue.
#[inline]
pub fn set_service_us(node: &mut Node, service_us: u64) {
    node.selecting().service_us = service_us;
}

/// The percentage of a core for the scans of background jobs, while requests come.
pub fn background_percent(node: &Node) -> u32 {
    node.background_share()
}

/// The messages that a node has sent for failure detectors, apart from heartbeats.
pub fn detector_messages(node: &Node) -> u64 {
    node.detector_messages()
}

/// Whether too few members have their disks to admit this node's, so that it waits for an operator.
pub fn awaits_admission(node: &Node) -> bool {
    node.awaits_admission()
}

/// Whether a key is refused because of a possible loss.
pub fn refuses_for_loss(node: &Node, key: &[u8]) -> bool {
    node.loss_of(key).is_some()
}
