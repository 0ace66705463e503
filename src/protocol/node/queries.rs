//! What the shell can ask a node between two steps.

use crate::cluster::storage;
use crate::cluster::topology::{ClusterState, EpochState};
use crate::context::bootstrap::Bootstrapping;
use crate::health::availability::{Layout, Side};
use crate::{Counters, Health, InFlight, Node, Now, Space, Status};
use bytes::Bytes;
use quorate_api::cluster::{Agreement, Hello, InactiveFeature, NodeInfo, SharedSettings};
use quorate_api::condition::Condition;
use quorate_api::guarantees::Guarantees;
use quorate_api::{Header, Message, Request, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Resolver;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A node that lacks more sets of owners says that it lacks all, so that its status stays small.
const LACKING_MAX: usize = 256;

impl Node {
    /// How long a client waits for its reply.
    pub fn timeout_ms(&self, request: &Request) -> u32 {
        let timing = &self.settings.timing;
        request.timeout_ms.unwrap_or(match request.operation {
            ref operation if operation.is_read() => timing.read_timeout_ms,
            _ => timing.write_timeout_ms,
        })
    }

    /// The longest timeout that a request gets while room is scarce.
    pub fn usual_timeout_ms(&self) -> u32 {
        self.settings.timing.read_timeout_ms.max(self.settings.timing.write_timeout_ms)
    }

    /// What goes in front of a batch to `to`. Taken when the batch is sent, not when it is filled.
    /// `sequence` numbers the batches to that peer, from 1.
    pub fn header(&self, to: NodeId, now: Now, sequence: u64) -> Header {
        let (from, epoch) = (self.settings.id, self.routing.epoch());
        let (clock, incarnation) = (self.clock.peek(now.wall_us), self.boot.incarnation);
        let Now { mono_us: sent_us, wall_us } = now;
        let (mut heard, votes) = (self.peer_clocks.heard(to, sent_us), self.receiver.votes());
        heard.mark = self.witnesses.echo_for(to);
        Header { from, to, epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes }
    }

    /// The request of a message that this node sends, if no client depends on when it arrives.
    pub fn can_do_without(&self, to: NodeId, message: &Message, now: Now) -> Option<RequestId> {
        self.coordinator.can_do_without(to, message, now.mono_us)
    }

    /// Whether the client of such a request has no reply yet.
    pub fn is_waiting(&self, id: RequestId) -> bool {
        self.coordinator.is_waiting(id)
    }

    /// Whether this node is still reading its data from the other owners.
    pub fn is_bootstrapping(&self) -> bool {
        self.receiver.bootstrap().is_some()
    }

    /// Whether it does so because its disk was empty.
    pub fn has_empty_disk(&self) -> bool {
        self.receiver.bootstrap().is_some_and(|it| it.is_new)
    }

    /// Whether it has yet to read the range of this key.
    pub fn lacks(&self, key: &[u8]) -> bool {
        self.receiver.bootstrap().is_some_and(|it| it.lacks(&self.routing, key))
    }

    /// Whether this node holds no copy for an owner that was down.
    pub fn has_handed_back(&self) -> bool {
        self.coordinator.has_handed_back(&self.counters, self.routing.epoch())
            && !self.replica.changes_copies()
    }

    pub fn epoch(&self) -> u64 {
        self.routing.epoch()
    }

    /// The owners of each token range in the current epoch.
    pub fn placement(&self) -> Arc<quorate_strategies::partitioning::Placement> {
        Arc::clone(&self.routing.placement)
    }

    /// The position of a key on the ring.
    pub fn token_of(&self, key: &[u8]) -> quorate_strategies::Token {
        storage::token(&self.routing.storage_key(key))
    }

    /// The records that this node has read for the scans of clients, returned or not.
    pub fn scanned_records(&self) -> u64 {
        self.replica.listed_records
    }

    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// The most requests that may wait.
    pub fn in_flight_limit(&self) -> usize {
        self.settings.limits.in_flight
    }

    #[inline]
    pub fn limits(&self) -> &quorate_config::Limits {
        &self.settings.limits
    }

    /// The requests and storage operations in progress.
    pub fn in_flight(&self) -> InFlight {
        let replica = self.replica.in_flight();
        InFlight {
            loads: replica.loads,
            saves: replica.saves,
            queued: replica.queued,
            queued_bytes: replica.queued_bytes,
            ..self.coordinator.in_flight()
        }
    }

    /// Whether a member is alive, as this node sees it.
    pub fn health(&self, id: NodeId) -> Health {
        self.membership.health(id)
    }

    /// The (incarnation, version) of the newest state that this node has received of a member. (0,
    /// 0) if it has received none.
    pub fn known_version(&self, id: NodeId) -> (u64, u64) {
        self.membership.known_version(id)
    }

    /// The status of the node. This is slow with many ranges, so do not call it for every request.
    pub fn status(&self) -> Status {
        self.status_at(self.time.stepped_us())
    }

    /// The same with ages as of this monotonic time. A quiet node's last step may be long ago.
    pub fn status_at(&self, now_us: u64) -> Status {
        Status {
            id: self.settings.id,
            incarnation: self.boot.incarnation,
            epoch: self.routing.epoch(),
            newest_epoch: self.peer_reports.newest_epoch().max(self.epoch()),
            ready: self.is_ready(),
            replicas: self.settings.replication.n,
            members: self
                .membership
                .status(&self.settings, self.routing.data_shares(&self.settings.topology)),
            in_flight: self.in_flight(),
            behind: self.coordinator.behind(now_us),
            unacknowledged: self.coordinator.unacknowledged(now_us),
            unseen_copies_us: self.coordinator.stand_ins.unseen_us(&self.counters, now_us),
            space: self.replica.space,
            has_empty_disk: self.has_empty_disk(),
            outdated: self.outdated(),
            hints_paused: self.coordinator.handoff.is_paused,
            is_comparing: self.coordinator.is_comparing() || self.summary.is_scrubbing_on_order(),
            counters: self.counters.clone(),
        }
    }

    /// Whether the cluster can serve all keys, as far as this node knows: a majority of the owners
    /// of every range is alive, or with sloppy quorums as many nodes of any. This node itself must
    /// also accept writes. With replicas per data centre, a majority in its own is enough.
    pub fn is_ready(&self) -> bool {
        self.view().is_ready()
    }

    /// Whether it has heard most owners of each range since its start, or given up on them. A
    /// sloppy quorum is ready sooner, perhaps with peers whose clocks are as wrong as its own.
    pub fn knows_its_peers(&self) -> bool {
        self.view().knows_its_peers()
    }

    pub fn why_not_ready(&self) -> Option<&'static str> {
        self.view().why_not_ready()
    }

    /// Why clients should turn to another node. Unlike [`Self::why_not_ready`], this does not
    /// blame the node for ranges that have lost their quorum, as long as it can serve others.
    pub fn why_not_serving(&self) -> Option<&'static str> {
        self.view().why_not_serving()
    }

    /// What keeps this node from doing its part in requests.
    pub fn condition(&self) -> Condition {
        let (view, bootstrap) = (self.view(), self.receiver.bootstrap());
        let lacking = bootstrap.into_iter().flat_map(|it| it.lacking());
        let lacks = BTreeSet::from_iter(lacking.take(LACKING_MAX + 1).cloned());
        let held = |is_read| self.keyspaces.held(is_read).map(|it| it.name.clone()).collect();
        Condition {
            is_closed: view.refusal().is_some(),
            is_outdated: view.outdated().is_some(),
            is_ahead: view.is_ahead,
            is_full: self.replica.space != Space::Enough,
            is_read_only: self.replica.read_only,
            lacks_all: lacks.len() > LACKING_MAX || bootstrap.is_some_and(|it| it.lacks_all()),
            lacks,
            held_reads: held(true),
            held_writes: held(false),
            is_unclear: false,
        }
    }

    /// Who owns what in this epoch, and by which rules.
    pub fn layout(&self) -> Layout {
        let (settings, factor) = (&self.settings, self.settings.replication.factor());
        let after = settings.next.as_ref().map(|next| Side {
            members: next.members.clone(),
            factor: settings.replication.next_factor.as_ref().unwrap_or(&factor).clone(),
            placement: Arc::clone(self.routing.coming()),
        });
        let members = settings.topology.members.clone();
        Layout {
            before: Side { members, factor, placement: self.placement() },
            after,
            is_ordered: self.routing.partitioner().is_ordered(),
            keyspaces: self.shared_settings().all_keyspaces(),
            conflict: Some(settings.conflict.clone()),
            loss: self.epochs.loss().cloned(),
        }
    }

    /// A later incarnation of this node that a peer has heard. The next one must be above it.
    pub fn superseded_by(&self) -> Option<u64> {
        self.view().superseded_by()
    }

    /// A whole change of the members has passed this node by. If all that it knows of are as empty
    /// as it is, they would be a second cluster.
    pub fn outdated(&self) -> Option<&'static str> {
        self.view().outdated()
    }

    pub fn cluster_state(&self) -> ClusterState {
        ClusterState::of(&self.settings)
    }

    pub fn epoch_state(&self) -> EpochState {
        EpochState::new(self.cluster_state(), self.agreement().cloned())
    }

    /// None: the members have not agreed yet, or this node has not heard of it.
    pub fn agreement(&self) -> Option<&Agreement> {
        self.epochs.agreement()
    }

    /// How this node introduces itself to a peer.
    pub fn hello(&self) -> Hello {
        let address = self.settings.addresses.get(&self.settings.id).map(|it| it.grpc.clone());
        let mut hello = Hello::new(self.agreement().cloned());
        let defaults = self.settings.replication.defaults();
        hello.node = address.map(|it| NodeInfo::new(it, defaults).into());
        hello
    }

    /// Those of each keyspace, with the defaults of the members that this node has heard.
    pub fn guarantees(&self) -> &[Guarantees] {
        self.keyspaces.guarantees()
    }

    /// Why `remove_failed` is set, but removes no node.
    pub fn why_removal_is_suspended(&self) -> Option<String> {
        let mut all = self.guarantees().iter().filter(|_| self.settings.replication.remove_failed);
        all.find_map(Guarantees::why_no_automatic_removal)
    }

    /// Whether a change of the members or of N would be refused now, but probably not in a moment.
    pub fn is_settling(&self) -> bool {
        self.epochs.is_settling(&self.view())
    }

    /// Guards the use of a feature.
    ///
    /// # Errors
    /// If it is not active. The error names the members that it waits for.
    pub fn require(&self, feature: &str) -> Result<(), InactiveFeature> {
        self.epochs.require(&self.view(), feature)
    }

    pub fn detector_messages(&self) -> u64 {
        self.membership.detector_messages
    }

    /// Whether a keyspace of the node file is neither active nor refused yet.
    pub fn awaits_keyspaces(&self) -> bool {
        self.keyspaces.has_declared()
    }

    /// Why keyspaces of the node file were refused, oldest first.
    pub fn refused_keyspaces(&self) -> &[String] {
        self.epochs.refused_keyspaces()
    }

    /// Why a keyspace of the node file is not active now.
    pub fn keyspace_problem(&self) -> Option<String> {
        self.epochs.keyspace_problem(&self.view())
    }

    /// The agreed settings, or those that the first agreement will have.
    pub fn shared_settings(&self) -> &SharedSettings {
        self.epochs.shared_settings()
    }

    /// The conflict strategy of a client's key. None: the key is linearizable.
    #[inline]
    pub fn resolver_of(&self, key: &[u8]) -> Option<&dyn Resolver> {
        self.keyspaces.protocol(key).resolver()
    }

    /// The keyspace of the numbered Redis databases.
    pub fn redis_keyspace(&self) -> Option<&quorate_api::keyspace::Keyspace> {
        self.keyspaces.of_redis()
    }

    /// Whether the prefix of a new keyspace is fenced.
    pub fn is_creating_keyspace(&self) -> bool {
        self.epochs.fenced().is_some_and(|it| !it.drops)
    }

    /// Whether a keyspace is fenced to be dropped.
    pub fn is_dropping_keyspace(&self) -> bool {
        self.epochs.fenced().is_some_and(|it| it.drops)
    }

    /// Whether a request without an age may have waited through a suspension. `begun_us`: when its
    /// first bytes were read. The rest of it may have taken any time.
    pub fn may_have_waited(&self, begun_us: u64) -> bool {
        self.time.may_have_waited(begun_us)
    }

    /// For how long this node knows to have been frozen, in all. Messages from before a freeze must
    /// not get a later header: their deadlines would seem that much later.
    pub fn frozen_us(&self) -> u64 {
        self.peer_clocks.frozen_us
    }

    /// Whether the summary is not that of the records on its disk, although nothing is being saved.
    /// Anti-entropy would then see differences that are none, and miss others. For checks.
    pub fn has_wrong_summary(&self, records: &[(Bytes, Bytes)]) -> bool {
        let is_settled = self.summary.has_read_all()
            && self.in_flight().saves == 0
            && !self.replica.is_loading()
            && !self.replica.read_only
            && !self.is_purging();
        let digests =
            records.iter().map(|(key, it)| (key, self.keyspaces.protocol_at(key).digest(key, it)));
        is_settled && !self.summary.matches(digests)
    }
}
