//! Creates a node, and tells it what its disk and its file hold.

use super::{
    Audit, Clock, Coordinator, Epochs, Jobs, Keyspaces, Membership, Receiver, RecordSummary,
    Relays, Replica, Timekeeper,
};
use crate::replica::blocks::Rules;
use crate::{BadSettings, Boot, Effect, Node, Now, Routing, Settings, keeps_copies};
use quorate_api::cluster::{Agreement, Features};
use quorate_api::guarantees::Defaults;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::NodeId;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64_with_seed;

impl Node {
    /// Creates a node. Adds its first effects to `out`: heartbeats to all peers, and the timers.
    pub fn new(
        settings: Settings,
        boot: Boot,
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Result<Node, BadSettings> {
        Node::with_routing(settings, None, boot, now, out)
    }

    /// Like `new`, but with an existing placement. The simulator uses this for many nodes with the
    /// same topology.
    pub fn sharing(
        routing: Arc<Routing>,
        settings: Settings,
        boot: Boot,
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Result<Node, BadSettings> {
        Node::with_routing(settings, Some(routing), boot, now, out)
    }

    /// Like `new` or `sharing`.
    pub fn with_routing(
        settings: Settings,
        routing: Option<Arc<Routing>>,
        boot: Boot,
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Result<Node, BadSettings> {
        settings.check()?;
        let routing = routing.unwrap_or_else(|| Arc::new(Routing::new(&settings)));
        let incarnation =
            [settings.id.0, boot.incarnation, boot.actor].map(u64::to_le_bytes).concat();
        let sequence = xxh3_64_with_seed(&incarnation, settings.seed);
        let drawn = settings.limits.stagger.then_some(sequence);
        let members = settings.topology.members.len();
        let ids: Vec<NodeId> = settings.topology.members.iter().map(|it| it.id).collect();
        let keyspaces = Keyspaces::new(settings.conflict.build(), settings.shared().linearizable);
        let record_bytes = settings.limits.record_bytes;
        let mut node = Node {
            rules: Arc::new(Rules { keyspaces: keyspaces.clone(), record_bytes, strips: false }),
            keyspaces,
            epochs: Epochs::new(settings.shared()),
            keeps_copies: keeps_copies(&settings.replication, &settings.handoff),
            hint_keeper: settings.handoff.build(),
            summary: RecordSummary::new(&settings, &routing),
            routing,
            clock: Clock::new(settings.timing.max_clock_drift_ms, boot.actor),
            membership: Membership::new(&settings, boot, now),
            coordinator: Coordinator::new(now.mono_us, sequence, ids, &settings),
            replica: Replica::new(sequence, members, settings.limits.in_flight),
            relays: Relays::new(sequence),
            receiver: Receiver::new(),
            purger: Default::default(),
            cleanup: Default::default(),
            census: Default::default(),
            placer: Default::default(),
            jobs: Jobs::new(&settings),
            backlog: Default::default(),
            floor: Default::default(),
            expiry_floor_s: 0,
            counters: Default::default(),
            loopback: Default::default(),
            peer_clocks: Default::default(),
            peer_reports: Default::default(),
            audit: cfg!(debug_assertions).then(|| Box::new(Audit::new(settings.id.to_string()))),
            may_be_empty: false,
            time: Timekeeper::new(now),
            passed_time: Default::default(),
            witnesses: Default::default(),
            settings,
            boot,
        };
        node.assess();
        node.cleanup.begin(&node.settings, &node.routing);
        node.floor.load(out);
        let (membership, mut ctx) = node.membership_context(now, out);
        membership.start(&mut ctx, drawn);
        node.fetch_new_ranges(now, out);
        node.receiver.load_progress(out);
        node.decide(now, out, Epochs::load_next_epoch);
        let (coordinator, _, mut ctx) = node.split(now, out);
        coordinator.survey(&mut ctx);
        Ok(node)
    }

    /// Makes each step panic, with this name in the message, if it breaks an invariant of the
    /// protocol. A debug build always does. Call it before the first step.
    pub fn assert_invariants(&mut self, name: String) {
        self.audit = Some(Box::new(Audit::new(name)));
    }

    /// Sets the keyspaces that the cluster was founded with. Call it before [`Node::negotiate`].
    pub fn found_keyspaces(&mut self, keyspaces: &[Keyspace]) {
        self.epochs.set_founding(self.settings.shared().with_keyspaces(keyspaces));
        self.load_keyspaces();
    }

    /// Makes the node take part in feature activation. `stored` is what [`Node::agreement`]
    /// returned at the last [`Effect::Topology`].
    pub fn negotiate(&mut self, supported: Features, fingerprint: u64, stored: Option<Agreement>) {
        // The node was created without the partitioner's state, and must not act on that placement.
        if !self.routing.agrees_with(stored.as_ref()) {
            self.routing = Arc::new(Routing::agreed(&self.settings, stored.as_ref()));
            self.summary.follow(&self.settings, &self.routing);
            self.cleanup.begin(&self.settings, &self.routing);
            let now = self.time.stepped();
            self.receiver.enter_epoch(&self.routing, &self.settings, &mut self.clock, now);
        }
        self.epochs.negotiate(supported, fingerprint, stored);
        self.load_keyspaces();
    }

    /// Creates those keyspaces of the node file that the cluster lacks. Unless the engine
    /// `suits_paxos`, each save of a linearizable key is followed by one for which
    /// [`crate::cluster::storage::needs_sync`] holds. Both belong in one commit. Call it after
    /// [`Node::negotiate`].
    pub fn declare_keyspaces(&mut self, keyspaces: Vec<Keyspace>, suits_paxos: bool) {
        let existing = self.shared_settings().all_keyspaces();
        let is_new =
            |it: &Keyspace| it.exists_in(&existing) != Ok(true) && !self.epochs.has_retired(it);
        let added = keyspaces.into_iter().filter(is_new).map(Keyspace::sparing_database_zero);
        let keyspaces = Vec::from_iter(added.filter(is_new));
        self.epochs.declare_keyspaces(self.time.stepped_us(), &keyspaces);
        self.keyspaces.must_ask_for_sync = !suits_paxos;
        self.keyspaces.declare(keyspaces);
    }

    /// Tells the node the defaults in a peer's hello. Until then it assumes its own.
    pub fn introduce(&mut self, peer: NodeId, defaults: Defaults) {
        if self.keyspaces.note_defaults(&self.settings, peer, defaults) {
            self.assess();
        }
    }

    /// Must be called before the first step if the disk is empty, that is, without
    /// [`crate::cluster::storage::BOOTSTRAPPED`]. The node then reads its data from the other
    /// owners before it answers requests as a replica.
    pub fn bootstrap(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.receiver.begin(&self.routing, &self.settings, now);
        self.go_on_bootstrapping(now, out);
        self.receiver.load_progress(out);
    }

    /// The same for a node that has never run, on any disk. No write can have counted on it.
    pub fn bootstrap_at_once(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.receiver.begin_at_once(&self.routing, &self.settings, now);
        self.go_on_bootstrapping(now, out);
    }
}
