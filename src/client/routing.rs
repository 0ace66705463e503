//! Chooses the node that gets a request.

use super::connection::Connection;
use super::{ClientError, Description, Route};
use quorate_api::Failure;
use quorate_api::factor::Factor;
use quorate_api::placement::PlacementState;
use quorate_strategies::guard::caught;
use quorate_strategies::partitioning::{Partitioner, Placement};
use quorate_strategies::registry::read_written;
use quorate_strategies::{Choice, Member, NodeId, Partitioning, Topology};
use smallvec::SmallVec;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};
use tokio_util::sync::CancellationToken;

/// Five seconds.
const AVOIDED_TICKS: u32 = 1_000;

/// A client with so many requests in flight sends small ones to one replica at a time. With fewer
/// there is nothing to batch, and with more each replica gets full batches anyway.
const CONCENTRATED: RangeInclusive<usize> = 8..=128;

/// How long one replica stays the favourite.
pub(super) const TURN_US: u64 = 20_000;

/// What a caller wants beside its route.
#[derive(Clone, Copy)]
pub(super) struct Preference {
    /// Used only if no other replica is connected.
    pub avoid: Option<NodeId>,
    /// The number of the current turn of [`TURN_US`]. None: the request is large.
    pub turn: Option<usize>,
}

/// A member and the connections to it.
#[derive(Clone)]
pub(super) struct Node {
    pub id: NodeId,
    /// At least one.
    pub connections: Vec<Arc<Connection>>,
    /// Ends the connections' tasks.
    pub stop: CancellationToken,
    /// For so many more ticks other nodes are preferred, since this one has refused a call.
    pub avoided: Arc<AtomicU32>,
}

impl Node {
    pub fn tick(&self) {
        if self.is_avoided() {
            self.avoided.fetch_sub(1, Ordering::Relaxed);
        }
    }

    fn is_avoided(&self) -> bool {
        self.avoided.load(Ordering::Relaxed) > 0
    }

    /// The first connection, counted from number `turn`, that is connected.
    fn connection(&self, turn: usize) -> Option<&Arc<Connection>> {
        let count = self.connections.len();
        let mut candidates = (0..count).map(|step| &self.connections[(turn + step) % count]);
        candidates.find(|connection| connection.is_up())
    }

    /// The address of the node. All its connections have the same.
    pub fn address(&self) -> &str {
        self.connections[0].address()
    }

    pub fn is_up(&self) -> bool {
        self.connections.iter().any(|connection| connection.is_up())
    }
}

/// What the client has to know to find the replicas of a key.
#[derive(Clone, PartialEq)]
pub(super) struct ClusterLayout {
    pub topology: Topology,
    partitioning: Choice<Partitioning>,
    factor: Factor,
    state: PlacementState,
    /// How many the cluster has had.
    pub recoveries: usize,
    /// Ascending by id, like the topology's members.
    pub addresses: Vec<(NodeId, String)>,
}

impl ClusterLayout {
    /// Parses the status of a node. The error names the invalid field.
    pub fn of(
        Description { status, hello, .. }: &Description,
    ) -> Result<ClusterLayout, ClientError> {
        let bad = |what: String| ClientError::BadStatus { node: NodeId(status.id), what };
        let partitioning = read_written::<Partitioning>(&status.partitioning)
            .map_err(|why| bad(format!("its cluster {why}")))?;
        if status.members.is_empty() || status.replicas == 0 {
            return Err(bad("no members or no replicas".to_string()));
        }
        // A node that joins owns nothing until all ranges have moved.
        let owners = || status.members.iter().filter(|member| member.change != "joining");
        let members = owners().map(|member| Member {
            id: NodeId(member.id),
            weight: member.weight,
            rack: member.rack.clone(),
            data_center: member.data_center.clone(),
        });
        let topology = Topology::new(status.epoch, members.collect());
        let mut addresses: Vec<_> =
            owners().map(|member| (NodeId(member.id), member.grpc.clone())).collect();
        addresses.sort();
        let factor = hello.factor().unwrap_or(Factor::Total(status.replicas as usize));
        let [state, _] = hello.placement_states();
        Ok(ClusterLayout {
            state,
            recoveries: hello.recoveries().len(),
            topology,
            partitioning,
            factor,
            addresses,
        })
    }

    pub fn epoch(&self) -> u64 {
        self.topology.epoch
    }
}

/// Finds the replicas of a key and the connections to them. It is never changed: a new topology
/// replaces the whole `Routing`.
pub(super) struct Routing {
    pub layout: ClusterLayout,
    /// Ascending by id.
    pub nodes: Vec<Node>,
    partitioner: Box<dyn Partitioner>,
    placement: Placement,
    /// Counts batches, to spread them evenly over replicas and connections (round robin).
    turn: AtomicUsize,
}

/// Why no connection can take a request.
pub(super) enum NoRoute {
    /// No node that could take the request is connected. This is the first of them.
    Down(NodeId),
    /// The node is not a member.
    NotAMember(NodeId),
}

impl Routing {
    pub fn new(layout: ClusterLayout, nodes: Vec<Node>) -> Self {
        let partitioner = layout.partitioning.build();
        let ClusterLayout { topology, factor, state, .. } = &layout;
        // The state may be an epoch apart from the members, until the next refresh.
        let placement = caught(|| state.place(&*partitioner, topology, factor))
            .unwrap_or_else(|_| factor.place(&*partitioner, topology));
        Routing { layout, nodes, partitioner, placement, turn: AtomicUsize::new(0) }
    }

    /// The preference list of a key.
    pub fn owners(&self, key: &[u8]) -> &[NodeId] {
        self.placement.owners(self.partitioner.token(key))
    }

    pub fn node(&self, id: NodeId) -> Option<&Node> {
        let index = self.nodes.binary_search_by_key(&id, |node| node.id).ok()?;
        Some(&self.nodes[index])
    }

    /// Avoids the coordinator of a call, unless it has reached a majority.
    pub fn has_failed(&self, id: NodeId, failure: &Failure) {
        let reached = match failure {
            Failure::TooFewReplicas { alive: count, .. } | Failure::Refused { acks: count, .. } => {
                *count
            }
            Failure::Overloaded { .. } => 0,
            _ => return,
        };
        if let Some(node) = self.node(id).filter(|_| 2 * reached as usize <= self.placement.width())
        {
            node.avoided.store(AVOIDED_TICKS, Ordering::Relaxed);
        }
    }

    /// Chooses the connection for a request.
    pub fn pick(
        &self,
        key: &[u8],
        route: Route,
        preference: Preference,
    ) -> Result<&Arc<Connection>, NoRoute> {
        match route {
            Route::Node(id) => self.to_node(id),
            Route::Owner(place) => {
                let owner = self.owners(key).get(usize::from(place)).copied();
                self.to_node(owner.unwrap_or(NodeId(0)))
            }
            Route::Replica => self.replica(self.owners(key), preference),
            Route::NonReplica => {
                let owners = self.owners(key);
                let ids = self.nodes.iter().map(|node| node.id);
                let others: Vec<NodeId> = ids.filter(|id| !owners.contains(id)).collect();
                self.replica(if others.is_empty() { owners } else { &others }, preference)
            }
        }
    }

    fn next_turn(&self) -> usize {
        self.turn.fetch_add(1, Ordering::Relaxed)
    }

    fn to_node(&self, id: NodeId) -> Result<&Arc<Connection>, NoRoute> {
        let node = self.node(id).ok_or(NoRoute::NotAMember(id))?;
        node.connection(self.next_turn()).ok_or(NoRoute::Down(id))
    }

    /// Adds to a batch that waits for one of the owners, like Kafka's sticky partitioner. New
    /// batches go to the [`favourite`], or take turns among the owners that serve, or else reply in
    /// time, or else are connected.
    pub fn replica(
        &self,
        owners: &[NodeId],
        Preference { avoid, turn }: Preference,
    ) -> Result<&Arc<Connection>, NoRoute> {
        let nodes = owners.iter().filter(|id| Some(**id) != avoid).filter_map(|id| self.node(*id));
        let nodes = nodes.filter(|node| !node.is_avoided());
        let connections = nodes.flat_map(|node| &node.connections);
        let open = connections.clone().find(|it| it.has_open_batch());
        if let Some(chosen) = open.or_else(|| favourite(connections, turn?)) {
            return Ok(chosen);
        }
        let turn = self.next_turn();
        let is_preferred =
            |id| Some(id) != avoid && self.has_connection(id, Connection::is_responsive);
        let serves = |id| is_preferred(id) && self.node(id).is_some_and(|it| !it.is_avoided());
        self.in_turn(owners, turn, serves)
            .or_else(|| self.in_turn(owners, turn, is_preferred))
            .or_else(|| self.in_turn(owners, turn, |id| self.has_connection(id, Connection::is_up)))
            .ok_or_else(|| NoRoute::Down(owners.first().copied().unwrap_or(NodeId(0))))
    }

    pub fn has_connection(&self, id: NodeId, condition: fn(&Connection) -> bool) -> bool {
        self.node(id).is_some_and(|node| node.connections.iter().any(|it| condition(it)))
    }

    /// Picks one of the owners that fulfil `candidate`. Each of them gets the same share of the
    /// requests.
    fn in_turn(
        &self,
        owners: &[NodeId],
        turn: usize,
        candidate: impl Fn(NodeId) -> bool,
    ) -> Option<&Arc<Connection>> {
        // One bit for each candidate. A key has at most 16 owners.
        let mut candidates = 0u64;
        for (index, id) in owners.iter().take(64).enumerate() {
            candidates |= u64::from(candidate(*id)) << index;
        }
        let count = candidates.count_ones() as usize;
        for _ in 0..turn.checked_rem(count)? {
            // This clears the lowest bit, and so skips one candidate.
            candidates &= candidates - 1;
        }
        let node = self.node(owners[candidates.trailing_zeros() as usize])?;
        node.connection(turn / count)
    }
}

/// The connection that gets all new batches of a busy client in this turn. If each batch went to
/// another coordinator, batches would split at every hop and never merge again.
pub(super) fn favourite<'a>(
    connections: impl Iterator<Item = &'a Arc<Connection>>,
    turn: usize,
) -> Option<&'a Arc<Connection>> {
    let mut responsive: SmallVec<[_; 8]> = connections.filter(|it| it.is_responsive()).collect();
    if responsive.iter().any(|it| it.has_full_batch())
        || !CONCENTRATED.contains(&responsive.iter().map(|it| it.in_flight()).sum())
    {
        return None;
    }
    responsive.sort_by_key(|it| it.node);
    Some(responsive[turn % responsive.len()])
}
