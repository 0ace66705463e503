//! The one way into a node, which the server, the simulator and the tests share.
//!
//! ```text
//!   Start ──► Node::start ──► Node        Input ──► Node::step ──► Output
//! ```

use crate::context::watch::Watched;
use crate::replica::blocks::{BlockJob, BlockResult, BlockSizes};
use crate::streaming::witnesses::Marks;
use crate::time::passed_time::{Age, Uptime};
use crate::topology::TopologyChange;
use crate::{
    Boot, ClientTag, Effect, Placed, Placing, Preparation, Routing, Settings, Space, Ticket, Timer,
};
use bytes::Bytes;
use quorate_api::cluster::{Agreement, Features};
use quorate_api::guarantees::Defaults;
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::trace::Step;
use quorate_api::{Header, Message, Request, RequestId};
use quorate_strategies::NodeId;
use std::sync::Arc;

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

impl Start {
    /// A node without features, whose disk has all its data and remembers no earlier run.
    pub fn new(settings: Settings, boot: Boot) -> Start {
        let disk = Disk {
            data: Data::Whole,
            age: Age::NoRecords,
            is_blank: false,
            may_be_empty: true,
            founding: Vec::new(),
            fingerprint: 0,
            agreement: None,
            marks: None,
            suits_paxos: true,
            space: Space::Enough,
            is_fenced: false,
            outdated_by: None,
        };
        let (routing, features, declared, shell) = Default::default();
        Start { settings, routing, boot, features, declared, disk, shell }
    }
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
pub enum Input {
    Client {
        tag: ClientTag,
        request: Request,
    },
    /// A batch of messages from a peer.
    Peer {
        header: Header,
        messages: Vec<Message>,
    },
    /// A timer has fired. It may be late, but not early.
    Timer(Timer),
    /// The connection to a peer was lost. Messages that were sent to the peer may be lost, too.
    Disconnected {
        peer: NodeId,
    },
    /// The result of [`Effect::Load`].
    Loaded {
        ticket: Ticket,
        result: Result<Option<Bytes>, String>,
    },
    /// Or this, if its time had passed.
    Skipped {
        ticket: Ticket,
    },
    /// An operator asks for members to join or to leave. The reply is that of a write.
    Change {
        tag: ClientTag,
        change: TopologyChange,
    },
    /// An operator creates a keyspace. The reply is that of a write, once the keyspace is active.
    CreateKeyspace {
        tag: ClientTag,
        keyspace: Box<Keyspace>,
    },
    /// An operator sets another replication factor. Members may leave in the same change.
    Resize {
        tag: ClientTag,
        factor: quorate_api::factor::Factor,
        change: TopologyChange,
    },
    /// An operator asks the node to compare its records with those of all other owners now.
    CompareRecords,
    /// An operator asks the node to read all its records, so that damage is met.
    Scrub,
    /// Pause or resume hinted handoff: nodes that missed writes are repaired only by reads
    /// meanwhile. Hints are still saved.
    PauseHints(bool),
    /// The process is about to end. Its peers mark it down at once.
    Stop,
    /// The free space of the disk has changed.
    Space(Space),
    /// The engine has failed by itself, such as in a flush, and takes no more writes.
    ReadOnly,
    /// A member that no longer calls this node has refused it, with this encoded topology.
    Removed(Bytes),
    /// A node that is no member here has called this one as its member, from this epoch.
    Stranger {
        epoch: u64,
        /// It has another fingerprint.
        is_foreign: bool,
    },
    /// The result of [`Effect::Scan`].
    Scanned {
        ticket: Ticket,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    },
    /// The result of [`Effect::Save`]: the record is durable, or the engine is read-only after an
    /// error.
    Saved {
        ticket: Ticket,
        result: Result<(), String>,
    },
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

/// Work that is rare, or for another thread. It has no place in the order of the effects.
#[derive(Debug)]
pub enum Task {
    /// Compute a placement, and answer with [`Input::Placed`].
    Place(Placing),
    /// Compute the results of programs, and answer with [`Input::Prepared`].
    Prepare(Preparation),
    /// Run it on a thread that may wait for the disk, and answer with [`Input::Block`].
    Block(BlockJob),
    /// The cluster has recovered without this node. Remember that for [`Disk::is_fenced`].
    KeepFence,
    /// The folder is no longer [blank](Disk::is_blank).
    KeepAdmission,
}
