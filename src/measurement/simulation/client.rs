//! The load's client in virtual time.
//!
//! It does what [`quorate_client`] does for real nodes, with the settings of a load: it sends to
//! the live replicas in turn, avoids one that is paused, never retries, and gives up a little after
//! the node's own deadline. It sends no pings, so it does not give up sooner on a paused node.

use parking_lot::Mutex;
use quorate_api::{Failure, Reply, Request};
use quorate_client::{Route, Sink};
use quorate_experiment::settings::target::Store;
use quorate_simulator::World;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// From a client to a node in the same rack, and back. Without it time would never advance in a
/// closed loop.
pub const ONE_WAY_US: u64 = 50;
/// The client waits this much longer than the node, as the real one does.
const GRACE_US: u64 = 250_000;
/// If requests wait and a paused node has not replied for this long, others are preferred.
const QUIET_US: u64 = 200_000;

/// Where the load puts its requests. They leave at the same instant.
struct Outbox {
    submissions: Arc<Mutex<Vec<Submission>>>,
    /// The place of its sender in [`Client::senders`].
    sender: usize,
}

struct Submission {
    tag: u64,
    request: Request,
    route: Route,
    sink: Arc<dyn Sink>,
    sender: usize,
}

impl Store for Outbox {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        let (sink, sender) = (Arc::clone(sink), self.sender);
        self.submissions.lock().push(Submission { tag, request, route, sink, sender });
    }
}

/// The whole load, or a group of its clients.
struct Sender {
    /// The nodes in its data centre. None: it asks any.
    local: Option<Vec<NodeId>>,
    turn: usize,
}

/// A message between client and node.
enum InTransit {
    Request(NodeId, u64, Request),
    Reply(NodeId, u64, Reply),
}

/// A request without a reply.
struct PendingRequest {
    /// The load's own tag.
    tag: u64,
    sink: Arc<dyn Sink>,
    node: NodeId,
    writes: bool,
    expires_us: u64,
}

pub struct Client {
    submissions: Arc<Mutex<Vec<Submission>>>,
    timeout_us: u64,
    /// Whether another node is asked if no replica runs.
    is_sloppy: bool,
    /// The first one also loads the records, and makes the final reads.
    senders: Vec<Sender>,
    /// Ordered by time, because all messages take equally long.
    in_transit: VecDeque<(u64, InTransit)>,
    /// By the tag in the simulated cluster.
    pending: BTreeMap<u64, PendingRequest>,
    /// (instant, tag in the simulated cluster)
    expiries: BTreeSet<(u64, u64)>,
    /// Nodes that let a request expire and have not replied since.
    unresponsive: BTreeSet<NodeId>,
    /// For each node how many requests wait, and since when none was answered.
    waiting: BTreeMap<NodeId, (usize, u64)>,
    /// Nodes that take no new requests, with the last tag that they still answer.
    stopping: BTreeMap<NodeId, u64>,
    /// Until when some of them run in any case.
    notices: BTreeMap<NodeId, u64>,
    /// When each node was last paused. A short pause lets no ping go unanswered.
    pub paused_us: BTreeMap<NodeId, u64>,
    last_tag: u64,
}

impl Client {
    /// `timeout_ms`: the longest deadline of a request that names none.
    /// `local`: the nodes in its data centre, if it has one.
    pub fn new(timeout_ms: u32, is_sloppy: bool, local: Option<Vec<NodeId>>) -> Client {
        Client {
            submissions: Arc::default(),
            timeout_us: u64::from(timeout_ms) * 1_000,
            is_sloppy,
            senders: vec![Sender { local, turn: 0 }],
            in_transit: VecDeque::new(),
            pending: BTreeMap::new(),
            expiries: BTreeSet::new(),
            unresponsive: BTreeSet::new(),
            waiting: BTreeMap::new(),
            stopping: BTreeMap::new(),
            notices: BTreeMap::new(),
            paused_us: BTreeMap::new(),
            last_tag: 0,
        }
    }

    pub fn store(&self) -> Arc<dyn Store> {
        Arc::new(Outbox { submissions: Arc::clone(&self.submissions), sender: 0 })
    }

    /// The same for a group of clients, which chooses its coordinators by itself.
    pub fn store_of_group(&mut self, local: Option<Vec<NodeId>>) -> Arc<dyn Store> {
        self.senders.push(Sender { local, turn: 0 });
        let sender = self.senders.len() - 1;
        Arc::new(Outbox { submissions: Arc::clone(&self.submissions), sender })
    }

    pub fn drain(&mut self, node: NodeId, now_us: u64) {
        self.notices.insert(node, now_us + quorate_faults::STOP_NOTICE.as_micros() as u64);
        self.stopping.insert(node, self.last_tag);
    }

    /// How many requests it has sent.
    pub fn sent(&self) -> u64 {
        self.last_tag
    }

    pub fn is_draining(&self, node: NodeId) -> bool {
        self.stopping.contains_key(&node)
    }

    /// Takes a stopping node that has answered all, or the one that is `due` to start again.
    pub fn drained(&mut self, due: Option<NodeId>) -> Option<NodeId> {
        let (&node, _) = self.stopping.iter().find(|(node, last)| {
            let has_answered = || self.pending.range(..=**last).all(|it| it.1.node != **node);
            due == Some(**node) || !self.notices.contains_key(node) && has_answered()
        })?;
        self.stopping.remove(&node).map(|_| node)
    }

    /// When the next message arrives, or the next request or notice expires.
    pub fn next_us(&self) -> Option<u64> {
        let arrival = self.in_transit.front().map(|(at_us, _)| *at_us);
        let expiry = self.expiries.first().map(|(at_us, _)| *at_us);
        [arrival, expiry].into_iter().flatten().chain(self.notices.values().copied()).min()
    }

    /// Sends the requests that the load has submitted since the last call.
    pub fn send(&mut self, world: &World) {
        let submissions = std::mem::take(&mut *self.submissions.lock());
        let now_us = world.now_us();
        for Submission { tag, request, route, sink, sender } in submissions {
            let node = self.pick(world, sender, &request.key, route);
            let timeout_us = request.timeout_ms.map(|ms| u64::from(ms) * 1_000);
            let expires_us = now_us + timeout_us.unwrap_or(self.timeout_us) + GRACE_US;
            let writes = !request.operation.is_read();
            self.last_tag += 1;
            let (count, since_us) = self.waiting.entry(node).or_default();
            (*count, *since_us) = (*count + 1, if *count == 0 { now_us } else { *since_us });
            let pending = PendingRequest { tag, sink, node, writes, expires_us };
            self.pending.insert(self.last_tag, pending);
            self.expiries.insert((expires_us, self.last_tag));
            let message = InTransit::Request(node, self.last_tag, request);
            self.in_transit.push_back((now_us + ONE_WAY_US, message));
        }
    }

    /// A node replies at this instant.
    pub fn replied(&mut self, world: &World, node: NodeId, tag: u64, reply: Reply) {
        let message = InTransit::Reply(node, tag, reply);
        self.in_transit.push_back((world.now_us() + ONE_WAY_US, message));
    }

    /// Delivers the messages that are due at this instant, and expires requests.
    pub fn deliver(&mut self, world: &mut World) {
        let now_us = world.now_us();
        self.notices.retain(|_, until_us| *until_us > now_us);
        while self.in_transit.front().is_some_and(|(at_us, _)| *at_us <= now_us) {
            match self.in_transit.pop_front() {
                Some((_, InTransit::Request(node, tag, request))) => {
                    world.submit(node, tag, request).expect("owners and members are in the world");
                }
                Some((_, InTransit::Reply(node, tag, reply))) => {
                    self.complete(now_us, node, tag, reply)
                }
                None => {}
            }
        }
        while let Some((_, tag)) = self.expiries.first().copied().filter(|it| it.0 <= now_us) {
            self.expire(tag);
        }
    }

    fn complete(&mut self, now_us: u64, node: NodeId, tag: u64, reply: Reply) {
        self.unresponsive.remove(&node);
        // The request has expired.
        let Some(pending) = self.pending.remove(&tag) else { return };
        self.expiries.remove(&(pending.expires_us, tag));
        self.waiting.entry(node).and_modify(|it| *it = (it.0 - 1, now_us));
        pending.sink.complete(pending.tag, node, reply);
    }

    fn expire(&mut self, tag: u64) {
        let Some(pending) = self.pending.remove(&tag) else { return };
        self.expiries.remove(&(pending.expires_us, tag));
        self.unresponsive.insert(pending.node);
        self.waiting.entry(pending.node).and_modify(|it| it.0 -= 1);
        let failure = Failure::TimedOut { acks: 0, needed: 0, maybe_done: pending.writes };
        pending.sink.complete(pending.tag, pending.node, Reply::Failed(failure));
    }

    /// The node for a request: the one it names, or one of those that may have it, in turn. Nodes
    /// that run and respond are preferred to those that only run. If none runs, the first will
    /// refuse.
    fn pick(&mut self, world: &World, sender: usize, key: &[u8], route: Route) -> NodeId {
        let turn = self.senders[sender].turn;
        self.senders[sender].turn += 1;
        let local = &self.senders[sender].local;
        // A node that has died gets a new connection.
        self.unresponsive.retain(|id| world.node(*id).is_some());
        let is_local = |id: &NodeId| local.as_ref().is_none_or(|it| it.contains(id));
        let replicas = Vec::from_iter(world.owners(key).iter().copied().filter(is_local));
        let stays_with_replicas = !self.is_sloppy && !replicas.is_empty();
        let runs = |id: &NodeId| world.node(*id).is_some() && !self.is_draining(*id);
        let others: Vec<NodeId> = match route {
            Route::Node(id) => return id,
            Route::Owner(place) => {
                return world.owners(key).get(usize::from(place)).copied().unwrap_or(NodeId(1));
            }
            Route::Replica if stays_with_replicas || replicas.iter().any(runs) => Vec::new(),
            Route::Replica | Route::NonReplica => {
                world.ids().filter(|id| !replicas.contains(id) && is_local(id)).collect()
            }
        };
        let owners = if others.is_empty() { &replicas } else { &others };
        let running: Vec<NodeId> = owners.iter().copied().filter(runs).collect();
        let is_quiet = |it: &(usize, u64)| it.0 > 0 && world.now_us() > it.1 + QUIET_US;
        let answers = |id: &NodeId| {
            !world.is_paused(*id)
                || self.paused_us.get(id).is_none_or(|us| world.now_us() <= us + QUIET_US)
                || !self.unresponsive.contains(id) && !self.waiting.get(id).is_some_and(is_quiet)
        };
        let answering: Vec<NodeId> = running.iter().copied().filter(answers).collect();
        let candidates = if answering.is_empty() { &running } else { &answering };
        match candidates.len() {
            0 => owners.first().copied().unwrap_or(NodeId(1)),
            count => candidates[turn % count],
        }
    }
}
