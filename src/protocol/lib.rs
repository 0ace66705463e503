//! The protocol of a node, as a state machine without I/O: `step(now, input) -> effects`.
//!
//! This code opens no socket, reads no clock, starts no thread and uses no disk. It gets the time
//! with every input. If it needs a record from the disk, it returns an effect that asks for it, and
//! gets the record with a later input. So the same code runs in a real process, in the simulator
//! and in a benchmark. The code that calls `step` and carries out the effects is called the shell.
//!
//! ```text
//!              Input                        Node                          Effect
//!   Client ─────────────► coordinator/  finds owners, counts answers ──► Reply
//!                             │    ▲
//!                       local queue or Send / Peer                   ──► Send
//!                             ▼    │
//!   Loaded, Saved ──────► replica/      merges and stores records    ──► Load, Save
//!   Timer, Peer ────────► membership/   heartbeats, verdicts, gossip ──► Send, Timer, Event
//! ```
//!
//! A coordinator sends the same messages to its own replica as to a remote one. Messages of a node
//! to itself go through a local queue, which is empty again before the step ends.
//!
//! # Reading order
//!
//! Begin with the crate `api`, which has all messages. Then read `coordinator/write.rs`,
//! `replica/mod.rs`, `coordinator/read.rs` and `membership/mod.rs`. The other modules are tools:
//!
//! * `routing`: which nodes own a key. The **owners** of a key are the N replicas that store it,
//!   its preference list.
//! * `quorum`: how many of the owners must answer.
//! * `clock`: the hybrid logical clock for versions.
//! * `peer_clocks`: converts deadlines from a peer's clock to this node's clock.
//! * `table` and `wheel`: the requests in progress, and their deadlines.
//! * `step_context`: what a step can use.
//!
//! # Invariants
//!
//! * The same settings and inputs always give the same effects, in the same order.
//! * Every client request gets exactly one reply, at its deadline or shortly after.
//! * A write has one version. If an owner did not answer, another owner may have created a second
//!   version. Then a replica that gets both versions keeps only the second.
//! * An acknowledged write is durable on W different machines. The engine's `sync` setting defines
//!   what durable means.
//! * An acknowledged write wins over all writes that were acknowledged before it began.
//! * The context that a client gets with a reply covers all versions that the client has seen, and
//!   its own write.
//! * The size of all tables is limited. If one is full, the request fails as overloaded.
//!
//! # Caveats
//!
//! * A node connects to the addresses in its settings. If a peer gets a new address, gossip spreads
//!   it, but only `status` shows it.
//! * The hybrid clock is not saved on disk. If a node restarts with a slow wall clock, its first
//!   versions may have timestamps that are too low, until it receives a message from a peer.
//! * Under `lww`, the order of two writes follows the clocks if W is at most half of the copies.
//!   Then no copy may tell the second write of the first one.
//! * Under `lww`, a read may show a write that is then retried with a higher timestamp, after
//!   others have replaced it. That takes a key that is written faster than reads can repair it, or
//!   a write that the newer one overtakes on its way to one owner while another one is silent.

mod acceptor;
mod agreement;
mod bootstrap;
mod branch;
mod clock;
mod coordinator;
pub mod cursor;
mod delays;
mod deprecated;
mod epoch_check;
mod io;
mod key_protocol;
mod keyspaces;
mod locations;
mod membership;
mod notes;
mod overlap;
mod peer_clocks;
mod quorum;
mod readiness;
mod receive;
mod relay;
mod replica;
mod resize;
mod routing;
mod settings;
mod status;
mod step_context;
pub mod storage;
mod summary;
mod suspension;
mod table;
#[cfg(test)]
mod tests;
pub mod topology;
mod undecided;
mod wheel;

pub use branch::Branch;
pub use clock::next_actor;
pub use delays::{DelayHistogram, Delays};
pub use io::{ClientTag, Effect, Event, Input, Now, Space, Ticket, Timer};
pub use readiness::{CLOCK_AHEAD, HAS_LEFT};
pub use routing::Routing;
pub use settings::{Address, BadSettings, Boot, Settings, Setup, keeps_copies};
pub use status::{
    Counters, Health, Histogram, InFlight, MemberChange, MemberStatus, Outcomes, Status,
};

use bootstrap::Bootstrap;
use clock::Clock;
use coordinator::{Coordinator, HINTS};
use key_protocol::KeyProtocol;
use keyspaces::Keyspaces;
use membership::{Membership, MembershipContext};
use peer_clocks::{PeerClocks, Sender};
use quorate_api::{Failure, Header, Message, Operation, Reply, Request};
use quorate_strategies::NodeId;
use quorate_strategies::handoff::HintKeeper;
use replica::Replica;
use std::collections::VecDeque;
use std::sync::Arc;
use step_context::StepContext;
use summary::RecordSummary;
use topology::{Proposed, SYSTEM_PREFIX};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The whole protocol state of one node.
pub struct Node {
    settings: Setup,
    boot: Boot,
    keyspaces: Keyspaces,
    verification: keyspaces::Verification,
    wishes: keyspaces::Wishes,
    hint_keeper: Box<dyn HintKeeper>,
    /// Whether nodes keep whole records for owners that are down.
    keeps_copies: bool,
    routing: Arc<Routing>,
    clock: Clock,
    membership: Membership,
    coordinator: Coordinator,
    replica: Replica,
    relays: relay::Relays,
    /// The hashes of all records of this node.
    summary: RecordSummary,
    bootstrap: Option<Bootstrap>,
    /// How many records from other owners are still being written to this disk.
    restoring: usize,
    /// When all writes of the previous epoch have ended. New owners can read this node's data from
    /// then on. Before that, they could miss a write in progress.
    settled_us: u64,
    /// The change of the topology that this node has proposed, if there is one.
    proposed: Option<Proposed>,
    /// An operator's change that waits for the decision on the first agreement.
    deferred: Option<(ClientTag, topology::TopologyChange)>,
    negotiation: agreement::Negotiation,
    /// When to close the next epoch, which somebody has begun to decide.
    undecided_us: Option<u64>,
    /// The result of the proposal.
    decided: Option<Reply>,
    counters: Counters,
    expiry_floor_s: u64,
    /// Messages of this node to itself. This is empty between two steps.
    local: VecDeque<Message>,
    peer_clocks: PeerClocks,
    newest_epoch: u64,
    epoch_of_strangers: u64,
    /// The latest incarnation of this node that a peer has heard. If that is a later one, the peer
    /// ignores this one.
    heard_incarnation: u64,
    /// The incarnations that ran on this disk, oldest first. It has what those before the first
    /// one did, or is reading it. None: it was found to be outdated.
    starts_on_disk: Option<Vec<u64>>,
    /// The time of the latest step.
    stepped_us: u64,
    /// What both clocks showed when they were last compared.
    compared: Now,
    /// When the `Sweep` timer fires, if it is set.
    sweep_at_us: Option<u64>,
    /// Set after the process was suspended. The first number is the time until which old requests
    /// may still arrive, in microseconds. The second is the length of the pause in milliseconds.
    suspended: Option<(u64, u64)>,
    /// A request that has begun to arrive before this may have waited through a suspension.
    may_be_old_us: u64,
    /// Whether this node's wall clock is too far ahead of those of most others.
    is_ahead: bool,
}

impl Node {
    /// Creates a node. Adds its first effects to `out`: heartbeats to all peers, and the timers.
    pub fn new(
        settings: Settings,
        boot: Boot,
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Result<Node, BadSettings> {
        Node::from_setup(settings.into(), None, boot, now, out)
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
        Node::from_setup(settings.into(), Some(routing), boot, now, out)
    }

    /// Like `new` or `sharing`, with the settings that [`Settings`] cannot hold.
    pub fn from_setup(
        settings: Setup,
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
        let mut node = Node {
            keyspaces: Keyspaces::new(settings.conflict.build(), settings.shared()),
            verification: Default::default(),
            wishes: Default::default(),
            keeps_copies: keeps_copies(&settings.replication, &settings.handoff),
            hint_keeper: settings.handoff.build(),
            summary: RecordSummary::new(&settings, &routing),
            routing,
            clock: Clock::new(settings.timing.max_clock_drift_ms, boot.actor),
            membership: Membership::new(&settings, boot, now),
            coordinator: Coordinator::new(now.mono_us, sequence, ids, &settings.timing),
            replica: Replica::new(sequence, members, settings.limits.in_flight),
            relays: relay::Relays::new(sequence),
            bootstrap: None,
            restoring: 0,
            settled_us: 0,
            proposed: None,
            deferred: None,
            negotiation: Default::default(),
            undecided_us: None,
            decided: None,
            expiry_floor_s: 0,
            counters: Counters::default(),
            local: VecDeque::new(),
            peer_clocks: PeerClocks::default(),
            newest_epoch: settings.topology.epoch,
            epoch_of_strangers: 0,
            heard_incarnation: 0,
            starts_on_disk: Some(Vec::new()),
            stepped_us: now.mono_us,
            compared: now,
            sweep_at_us: None,
            suspended: None,
            may_be_old_us: 0,
            is_ahead: false,
            settings,
            boot,
        };
        let (membership, mut ctx) = node.membership_context(now, out);
        membership.start(&mut ctx, drawn);
        node.fetch_new_ranges(now, out);
        node.load_progress(out);
        node.load_next_epoch(out);
        let (coordinator, _, mut ctx) = node.split(now, out);
        coordinator.survey(&mut ctx);
        Ok(node)
    }

    /// Handles one input. Adds the resulting effects to `out`, in order.
    pub fn step(&mut self, now: Now, input: Input, out: &mut Vec<Effect>) {
        self.stepped_us = now.mono_us;
        self.notice_suspension(now);
        self.notice_freeze(now, out);
        match input {
            Input::Client { tag, request } => self.client(now, tag, request, out),
            Input::Change { tag, change } => self.change(now, tag, change, out),
            Input::CreateKeyspace { tag, keyspace } => {
                self.create_keyspace(now, tag, *keyspace, out)
            }
            Input::Resize { tag, factor, change } => self.resize(now, tag, factor, change, out),
            Input::CompareRecords => self.compare_records(),
            Input::Scrub => self.coordinator.scrub.begin(),
            Input::PauseHints(pause) => self.coordinator.handoff.is_paused = pause,
            Input::Stop => self.stop(now, out),
            Input::ReadOnly => self.replica.read_only = true,
            Input::Space(space) => {
                self.replica.space = space;
                self.coordinator.handoff.space = space;
            }
            Input::Removed(_) if self.settings.removed.contains(&self.settings.id) => {}
            Input::Removed(state) => self.told_topology(now, &state, out),
            Input::Stranger { epoch, is_foreign } => self.called(epoch, is_foreign),
            Input::Peer { header, messages } => self.peer(now, header, messages, out),
            Input::Timer(timer) => self.timer(now, timer, out),
            Input::Disconnected { peer } => self.disconnected(now, peer, out),
            Input::Loaded { ticket: bootstrap::PROGRESS, result } => self.resume(result),
            Input::Loaded { ticket: undecided::NEXT_EPOCH, result } => {
                self.loaded_next(now, result)
            }
            Input::Loaded { ticket, result } => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.loaded(&mut ctx, ticket, result);
            }
            Input::Skipped { ticket } => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.skipped(&mut ctx, ticket);
            }
            Input::Scanned { ticket, result } if self.coordinator.has_asked(ticket) => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.scanned(&mut ctx, ticket, result);
            }
            Input::Scanned { ticket, result } => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.scanned(&mut ctx, ticket, result);
                self.tell_complete();
            }
            Input::Saved { ticket: HINTS, result } => {
                let is_lost = self.coordinator.handoff.saved() && result.is_err();
                self.counters.hints_dropped += u64::from(is_lost);
            }
            Input::Saved { ticket, result } => {
                let (_, replica, mut ctx) = self.split(now, out);
                let was_marking = replica.unsaved_marks > 0;
                replica.saved(&mut ctx, ticket, result);
                if was_marking {
                    self.tell_complete();
                }
            }
        }
        self.finish_step(now, out);
    }

    /// Handles what the node has sent to itself.
    #[inline]
    fn finish_step(&mut self, now: Now, out: &mut Vec<Effect>) {
        loop {
            if let Some(message) = self.local.pop_front() {
                self.message(now, self.settings.id, Sender::own(), message, out);
            } else if let Some(reply) = self.decided.take() {
                self.decided(now, reply, out);
            } else {
                break;
            }
        }
        self.go_on_bootstrapping(now, out);
        self.arm_sweep(out);
    }

    fn stop(&mut self, now: Now, out: &mut Vec<Effect>) {
        let (membership, mut ctx) = self.membership_context(now, out);
        membership.stop(&mut ctx);
    }

    fn disconnected(&mut self, now: Now, peer: NodeId, out: &mut Vec<Effect>) {
        self.membership.found_slow(peer, now.mono_us);
        self.negotiation.disconnected(peer);
        let (coordinator, _, mut ctx) = self.split(now, out);
        coordinator.disconnected(&mut ctx, peer);
    }

    fn client(&mut self, now: Now, tag: ClientTag, request: Request, out: &mut Vec<Effect>) {
        let failure = if request.key.starts_with(SYSTEM_PREFIX) {
            let why = "keys that begin with a zero byte and `quorate/` are reserved";
            Failure::Invalid(why.to_string())
        } else if let Some(why) = self.refusal() {
            Failure::Refused { acks: 0, needed: 0, reason: why.to_string(), maybe_done: false }
        } else if let Operation::Scan(_) = request.operation
            && let Err(inactive) = self.require(quorate_api::cluster::SCANS)
            // A scan stores nothing new, so it is enough that all members understand it.
            && !inactive.waits_for().is_empty()
        {
            Failure::Refused { acks: 0, needed: 0, reason: inactive.to_string(), maybe_done: false }
        } else if let KeyProtocol::Paxos { .. } = self.keyspaces.protocol(&request.key)
            && let Err(inactive) = self.require(quorate_api::atomic::ATOMICS)
            && let default_ms = self.keyspaces.of(&request.key).and_then(|it| it.ttl_ms)
            && coordinator::sets_expiry(&request.operation, default_ms.is_some())
        {
            Failure::Refused { acks: 0, needed: 0, reason: inactive.to_string(), maybe_done: false }
        } else {
            let (coordinator, _, mut ctx) = self.split(now, out);
            return coordinator.client(&mut ctx, tag, request);
        };
        out.push(Effect::Reply { tag, reply: Reply::Failed(failure) });
    }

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
        let (heard, votes) = (self.peer_clocks.heard(to, sent_us), self.votes());
        Header { from, to, epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes }
    }

    /// Whether this node is still reading its data from the other owners.
    pub fn is_bootstrapping(&self) -> bool {
        self.bootstrap.is_some()
    }

    /// Whether it does so because its disk was empty.
    pub fn has_empty_disk(&self) -> bool {
        self.bootstrap.as_ref().is_some_and(|it| it.is_new)
    }

    /// Whether it has yet to read the range of this key.
    pub fn lacks(&self, key: &[u8]) -> bool {
        self.bootstrap.as_ref().is_some_and(|it| it.lacks(&self.routing, key))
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

    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// The most requests that may wait.
    pub fn in_flight_limit(&self) -> usize {
        self.settings.limits.in_flight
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

    /// Borrows the coordinator and the replica, together with all that they need.
    fn split<'a>(
        &'a mut self,
        now: Now,
        out: &'a mut Vec<Effect>,
    ) -> (&'a mut Coordinator, &'a mut Replica, StepContext<'a>) {
        let ctx = StepContext {
            now,
            incarnation: self.boot.incarnation,
            settings: &self.settings,
            routing: self.routing.as_ref(),
            keyspaces: &self.keyspaces,
            hint_keeper: self.hint_keeper.as_ref(),
            keeps_copies: self.keeps_copies,
            summary: &mut self.summary,
            membership: &mut self.membership,
            clock: &mut self.clock,
            counters: &mut self.counters,
            expiry_floor_s: &mut self.expiry_floor_s,
            decided: &mut self.decided,
            bootstrap: self.bootstrap.as_ref(),
            suspended_ms: self.suspended.map(|(_, paused_ms)| paused_ms),
            is_ahead: self.is_ahead,
            local: &mut self.local,
            out,
        };
        (&mut self.coordinator, &mut self.replica, ctx)
    }

    fn membership_context<'a>(
        &'a mut self,
        now: Now,
        out: &'a mut Vec<Effect>,
    ) -> (&'a mut Membership, MembershipContext<'a>) {
        (&mut self.membership, MembershipContext { now, counters: &mut self.counters, out })
    }

    fn timer(&mut self, now: Now, timer: Timer, out: &mut Vec<Effect>) {
        match timer {
            // Nothing is due: the request for which it was set has ended.
            Timer::Sweep if self.sweep_at_us.is_none_or(|at_us| at_us > now.mono_us) => {}
            Timer::Sweep => {
                self.sweep_at_us = None;
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.sweep(&mut ctx);
            }
            Timer::Heartbeat => {
                let (membership, mut ctx) = self.membership_context(now, out);
                membership.beat(&mut ctx);
                self.relays.expire(now);
                self.end_change(now, out);
                let (coordinator, _, mut ctx) = self.split(now, out);
                // Hints go with each round of gossip, but must not wait for a rare one.
                if ctx.settings.timing.gossip_interval_ms > 1_000 {
                    coordinator.hand_off(&mut ctx);
                }
            }
            Timer::Gossip => {
                let (membership, mut ctx) = self.membership_context(now, out);
                membership.gossip_due(&mut ctx);
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.hand_off(&mut ctx);
            }
            Timer::Judge => {
                let (membership, mut ctx) = self.membership_context(now, out);
                membership.judgement_due(&mut ctx);
                let (coordinator, replica, mut ctx) = self.split(now, out);
                replica.summarize(&mut ctx);
                coordinator.compare_records(&mut ctx);
                coordinator.collect(&mut ctx);
                self.tell_complete();
                self.offer_features(now, out);
                self.tend_keyspaces(now, out);
            }
        }
    }

    /// Sets the timer for the next deadline, if a request is pending.
    fn arm_sweep(&mut self, out: &mut Vec<Effect>) {
        let next_us = self.coordinator.next_sweep_us();
        if next_us != self.sweep_at_us {
            self.sweep_at_us = next_us;
            out.extend(next_us.map(|at_us| Effect::Timer { at_us, timer: Timer::Sweep }));
        }
    }
}
