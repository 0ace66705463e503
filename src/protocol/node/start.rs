//! Creates a node, and tells it what its disk and its file hold.

use super::{
    Audit, Clock, Coordinator, Epochs, Jobs, Keyspaces, Membership, Receiver, RecordSummary,
    Relays, Replica, Timekeeper,
};
use crate::replica::blocks::Rules;
use crate::streaming::witnesses::Witnesses;
use crate::{
    BadSettings, Boot, Data, Disk, Effect, Input, Node, Now, Output, Routing, Settings, Space,
    Start, Task, Uptime, keeps_copies,
};
use quorate_api::cluster::{Agreement, Features};
use quorate_api::guarantees::Defaults;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::NodeId;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64_with_seed;

impl Node {
    /// Starts a node, with its first effects.
    ///
    /// # Errors
    /// If the settings are invalid.
    pub fn start(start: Start, now: Now, out: &mut Output) -> Result<Node, BadSettings> {
        let Start { settings, routing, boot, features, declared, mut disk, shell } = start;
        let agreed = || Routing::agreed(&settings, disk.agreement.as_ref()).into();
        settings.check()?;
        let routing = routing.unwrap_or_else(agreed);
        let mut node = Node::assemble(settings, routing, boot, now, &mut out.effects);
        if let Some(name) = shell.audited_as {
            node.audit = Some(Box::new(Audit::new(name)));
        }
        node.placer.is_enabled = shell.computes_placements;
        node.coordinator.recorder.is_on = shell.explains_requests;
        node.receiver.set_block_sizes(shell.blocks);
        node.loopback.watched = shell.watches.then(Vec::new);
        node.may_be_empty = disk.may_be_empty;
        node.receiver.set_blank(disk.is_blank && disk.data != Data::Whole);
        node.receiver.age = disk.age;
        node.resume(&mut disk, shell.uptime, now);
        node.found_keyspaces(&disk.founding);
        node.negotiate(features, disk.fingerprint, disk.agreement);
        node.declare_keyspaces(declared, disk.suits_paxos);
        if disk.is_fenced {
            node.fence();
            out.tasks.push(Task::KeepFence);
        }
        if disk.space != Space::Enough {
            node.step(now, Input::Space(disk.space), out);
        }
        match disk.data {
            Data::Whole => {}
            Data::Lost => {
                node.receiver.doubt_records(&node.settings, now);
                node.bootstrap(now, &mut out.effects);
            }
            Data::Partial => node.bootstrap(now, &mut out.effects),
            Data::Unused => node.bootstrap_at_once(now, &mut out.effects),
        }
        if disk.is_blank && !node.receiver.is_blank() {
            out.tasks.push(Task::KeepAdmission);
        }
        if let Some(epoch) = disk.outdated_by {
            node.step(now, Input::Stranger { epoch, is_foreign: false }, out);
        }
        Ok(node)
    }

    /// Takes up what earlier runs have left, and doubts what they cannot vouch for.
    fn resume(&mut self, disk: &mut Disk, uptime: Uptime, now: Now) {
        let is_newcomer = disk.data != Data::Whole && disk.agreement.is_some();
        let doubt_us = if is_newcomer { self.clock.drift_max_us } else { 0 };
        self.passed_time.resume((disk.age, uptime), doubt_us, now);
        if disk.may_be_empty {
            return;
        }
        let has_run = disk.marks.is_some();
        self.witnesses = Witnesses::new(disk.marks.take(), disk.suits_paxos, now);
        match disk.data {
            Data::Lost | Data::Unused => self.witnesses.start_over(),
            _ if has_run && self.membership.watchers().next().is_some() => {
                self.witnesses.begin_to_wait(now);
            }
            _ => {}
        }
    }

    /// Builds the parts, and adds their first effects: heartbeats to all peers, and the timers.
    fn assemble(
        settings: Settings,
        routing: Arc<Routing>,
        boot: Boot,
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Node {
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
        node
    }

    /// Sets the keyspaces that the cluster was founded with. Call it before [`Node::negotiate`].
    fn found_keyspaces(&mut self, keyspaces: &[Keyspace]) {
        self.epochs.set_founding(self.settings.shared().with_keyspaces(keyspaces));
        self.load_keyspaces();
    }

    /// Makes the node take part in feature activation, as [`Node::start`] does. The simulator
    /// repeats that to give a running node another release. `stored` is what [`Node::agreement`]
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
    fn declare_keyspaces(&mut self, keyspaces: Vec<Keyspace>, suits_paxos: bool) {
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
    pub(super) fn introduce(&mut self, peer: NodeId, defaults: Defaults) {
        if self.keyspaces.note_defaults(&self.settings, peer, defaults) {
            self.assess();
        }
    }

    /// Without [`crate::storage::BOOTSTRAPPED`], the node reads its data from the other owners
    /// before it answers requests as a replica.
    fn bootstrap(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.receiver.begin(&self.routing, &self.settings, now);
        self.go_on_bootstrapping(now, out);
        self.receiver.load_progress(out);
    }

    /// The same for a node that has never run, on any disk. No write can have counted on it.
    fn bootstrap_at_once(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.receiver.begin_at_once(&self.routing, &self.settings, now);
        self.go_on_bootstrapping(now, out);
    }
}
