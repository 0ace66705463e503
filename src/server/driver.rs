//! What the one thread does that owns the node.
//!
//! ```text
//!   inbox ─► all that is queued ─► decode ─► step … ─► effects ─┬► loads ──► step again
//!                                                               ├► saves ──► storage
//!                                                               ├► sends ──► outbox per peer
//!                                                               └► replies ► outbox per client
//! ```
//!
//! The driver works in rounds. Each wake-up is one round: the driver steps the node through every
//! queued input, and sends what comes out in one batch per receiver. It waits for nothing within a
//! round, except once per epoch for the new members to be on disk.

mod event_loop;
mod recovery;
mod redis;
mod replies;
mod reservations;
mod search;
mod sessions;
mod stragglers;
mod tasks;
mod timers;
mod traces;
mod warnings;

pub use search::SEEKING;

use crate::ServeError;
use crate::budget::Memory;
use crate::clients::{self, Clients, IoThreads, Session};
use crate::clocks::Clocks;
use crate::handle::STOPPING;
use crate::hot_keys::HotKeys;
use crate::inbox::{Inbound, Receiver, Report, Sender};
use crate::metrics::DriverStats;
use crate::peers::Peers;
use crate::redis::workers::Workers;
use crate::shared::Shared;
use crate::slow_log::SlowLog;
use crate::socket::Socket;
use crate::storage::{BackgroundScan, Range, Saves, Storage};
use crate::waiting::{Kind, Pending, Waiter, Waiting};
use bytes::Bytes;
use event_loop::Owner;
use mio::Poll;
use quorate_api::cluster::FEATURES;
use quorate_api::internal::overload::{UNFINISHED_WRITES_MAX_BYTES, UnfinishedWrites, write_bytes};
use quorate_api::{Failure, Message, Operation, Reply, Request};
use quorate_engine::Write;
use quorate_folder::Identity;
use quorate_folder::checkpoint::unmark;
use quorate_folder::origin::Origin;
use quorate_protocol::internal::{self, Output, Signal};
use quorate_protocol::{Effect, Event, Health, Input, Node, Now, Ticket, Timer};
use std::sync::Arc;
use timers::{Pace, Timers};
use tokio::sync::oneshot;

/// The most inputs in one round from the inbox, and the most sockets.
const ROUND: usize = 256;

/// A round loads records of so many bytes. Then it leaves them to the readers, even those that are
/// in memory: each costs time by its size, and one batch can ask for thousands.
const ROUND_BYTES: usize = 32 << 20;

/// So many loads take longer than an additional send.
const MANY_LOADS: usize = 8;

/// How long clients wait for a node that is still reading its data from the others.
const FILLS_US: u64 = 10_000_000;

/// How long they wait for peers that do not hear this node. A peer's first heartbeats may have been
/// sent before this node's own link to it was up.
const CONFIRMS_US: u64 = 2_000_000;

/// Background jobs yield for so long after an answer to a client or a coordinator.
const SERVES_US: u64 = 1_000_000;

pub struct Driver {
    pub node: Node,
    pub clocks: Clocks,
    /// Read after each input has arrived. With an earlier time, a write could be older than one
    /// that had ended before it was sent, and the clock of a peer would seem ahead.
    pub now: Now,
    pub inbox: Receiver,
    /// For the threads that it starts.
    pub sender: Sender,
    pub storage: Arc<Storage>,
    pub peers: Peers,
    pub poll: Poll,
    pub shared: Arc<Shared>,
    pub identity: Arc<Identity>,
    pub state: State,
}

#[derive(Default)]
pub struct State {
    clients: Clients,
    redis: quorate_redis::Service,
    workers: Workers,
    waiting: Waiting,
    reserved: reservations::Reservations,
    timers: Timers,
    output: Output,
    /// An empty buffer that `carry_out` swaps with the effects, to keep its capacity.
    spare: Vec<Effect>,
    /// Of the records that this round has loaded by itself, or copied for equal reads.
    loaded_bytes: usize,
    saves: Saves,
    /// An empty buffer for the writes that end a round.
    seal: Vec<Write>,
    stats: DriverStats,
    hot_keys: HotKeys,
    slow_log: SlowLog,
    /// Sockets that may have more to read, and whether that ends.
    ready: Vec<(Owner, bool)>,
    spare_ready: Vec<(Owner, bool)>,
    draining: Option<oneshot::Sender<()>>,
    /// The next round must not wait.
    at_once: bool,
    pace: Pace,
    stragglers: stragglers::Stragglers,
    serves_until_us: u64,
    ended: bool,
    /// Since then clients have waited to be let in.
    started_us: Option<u64>,
    /// How many refused keyspaces the log has reported.
    logged_refusals: usize,
    /// Those that the log has warned of.
    removed_callers: std::collections::BTreeSet<quorate_strategies::NodeId>,
    /// The later incarnation of this node that the log has told of.
    newer_self: Option<u64>,
    /// None: the node has its cluster.
    search: Option<Box<search::Search>>,
    pub file: Option<Box<quorate_config::NodeConfig>>,
    logged_warnings: Vec<String>,
    losses: crate::losses::Log,
    /// Why this node cannot go on.
    failed: Option<ServeError>,
}

impl State {
    /// `output` is that of the node's start. The first round carries it out.
    pub fn new(output: Output, memory: Arc<Memory>, threads: IoThreads) -> Self {
        let reserved = reservations::Reservations::new(Arc::clone(&memory));
        State { output, reserved, clients: Clients::new(memory, threads), ..State::default() }
    }
}

fn kind_of(request: &Request) -> Kind {
    match request.operation.unguarded() {
        other if quorate_api::internal::sums::amount(other).is_some() => Kind::Increment,
        Operation::Get | Operation::GetNewest => Kind::Get,
        Operation::Put { .. }
        | Operation::Restore(_)
        | Operation::Set(_)
        | Operation::Atomic(_)
        | Operation::Guarded(_) => Kind::Put,
        Operation::Scan(_) => Kind::Scan,
        Operation::Delete => Kind::Delete,
        Operation::Increment(_) => Kind::Increment,
    }
}

impl Driver {
    /// Applies what the node file says to the shell around the node.
    pub fn configure(&mut self, config: &quorate_config::NodeConfig) {
        self.state.slow_log.threshold_us = u64::from(config.cluster.timing.slow_ms) * 1_000;
        self.state.stragglers = stragglers::Stragglers::new(config.cluster.timing.hedge_ms);
        self.storage.configure(config);
        self.state.file = Some(config.clone().into());
    }

    fn fire_timers(&mut self, until_us: u64) {
        while let Some(timer) = self.state.timers.due(until_us) {
            self.step(Input::Timer(timer));
            if timer == Timer::Judge {
                self.state.clients.sweep();
                if self.state.clients.threads.has_lost_one() {
                    let (what, reason) = ("an I/O thread", "it has panicked".to_string());
                    self.state.failed = Some(ServeError::Ended { what, reason });
                }
                self.state.hot_keys.age(self.now.mono_us);
                self.state.losses.log_admission(internal::awaits_admission(&self.node));
                self.publish_ready();
            }
        }
    }

    fn handle(&mut self, inbound: Inbound) {
        match inbound {
            Inbound::Client { stream, frames, permit, caller, tracing } => {
                let (socket, memory) = (Socket::new(stream, frames), &self.state.reserved.memory);
                self.open_session(Session::new(socket, permit, caller, tracing, memory.clone()));
            }
            Inbound::Redis { stream, session } => self.open_redis(stream, *session),
            Inbound::RedisEvicted(id) => self.state.clients.evict(id),
            Inbound::RedisWorked(ticket) => {
                self.answer(Waiter::Redis(ticket), Reply::Read(Default::default()))
            }
            Inbound::Prepared(round) => self.step(Signal::Prepared(round)),
            Inbound::Shed(count) => self.state.clients.shed(count),
            Inbound::Peer { stream, frames, first, certified } => {
                self.accept_peer(Socket::new(stream, frames), first, certified)
            }
            Inbound::Connected(mut connected) => {
                if let Some(number) = self.peers.number(connected.to) {
                    self.watch(&mut connected.stream, Owner::Link(number));
                    self.peers.connected(connected);
                }
            }
            Inbound::Saved { tickets, result } => {
                self.state.stats.commits.record(tickets.len() as u64);
                for ticket in tickets {
                    self.step(Input::Saved { ticket, result: result.clone() });
                }
            }
            Inbound::Scanned { ticket, result } => {
                self.step(Input::Scanned { ticket, result });
            }
            Inbound::Loaded { ticket, result, took_us } => {
                self.storage.took(&result);
                internal::set_service_us(&mut self.node, took_us);
                self.step(Input::Loaded { ticket, result });
            }
            Inbound::Call { request, begun_us, reply } => {
                self.handle_call(Waiter::Call(reply), begun_us, request);
            }
            Inbound::Change { change, factor, reply } => {
                self.order(reply, |it, tag| match factor {
                    Some(factor) => it.step(Input::Resize { tag, factor, change }),
                    None => it.step(Input::Change { tag, change }),
                });
            }
            Inbound::CreateKeyspace { keyspace, reply } => {
                self.order(reply, |it, tag| it.step(Input::CreateKeyspace { tag, keyspace }));
            }
            Inbound::Order { order, reply } => {
                self.order(reply, |it, tag| it.step(Signal::Order(tag, order)));
            }
            Inbound::Placed(placed) => self.step(Signal::Placed(placed)),
            Inbound::Block(result) => self.step(Signal::Block(result)),
            Inbound::LoaderFree => self.step(Signal::LoaderFree),
            Inbound::Search(sighting) => self.sighted(sighting),
            Inbound::Input(input) => self.step_or_hold(input),
            Inbound::Status(reply) => {
                let _ = reply.send(Box::new(self.report()));
            }
            Inbound::SlowLog(reply) => drop(reply.send(self.state.slow_log.entries())),
            Inbound::Stopping => self.state.clients.announce_end(STOPPING),
            Inbound::Drain(reply) => self.drain(reply),
            Inbound::End => self.state.ended = true,
        }
    }

    fn drain(&mut self, reply: oneshot::Sender<()>) {
        self.state.clients.close_all();
        self.state.draining = Some(reply);
    }

    /// Hands an operator's request to the node.
    fn order(&mut self, reply: oneshot::Sender<Reply>, hand: impl FnOnce(&mut Self, u64)) {
        if self.state.search.is_some() {
            return drop(reply.send(Reply::Failed(Failure::Overloaded { what: SEEKING.into() })));
        }
        let (waiter, since_us) = (Waiter::Once(reply), self.now.mono_us);
        let pending = Pending { waiter, kind: Kind::Put, key: Bytes::new(), bytes: 0, since_us };
        let tag = self.state.waiting.insert(pending);
        hand(self, tag);
    }

    fn step_or_hold(&mut self, input: Input) {
        match &mut self.state.search {
            Some(search) => search.held.push(input),
            None => self.step(input),
        }
    }

    #[inline]
    fn step(&mut self, signal: impl Into<Signal>) {
        internal::step(&mut self.node, self.now, signal.into(), &mut self.state.output);
    }

    fn handle_call(&mut self, waiter: Waiter, begun_us: u64, request: Request) {
        let kind = kind_of(&request);
        if kind.writes() && self.node.may_have_waited(begun_us) {
            self.state.stats.writes_refused[kind as usize] += 1;
            let what = "this node was suspended or too busy, and the write may be old".to_string();
            return self.answer(waiter, Reply::Failed(Failure::Overloaded { what }));
        }
        self.handle_request(waiter, request);
    }

    /// Why this node must not serve clients, at any level.
    fn isolation(&self) -> Option<String> {
        if self.state.search.is_some() {
            return Some(SEEKING.to_string());
        }
        // Empty nodes that name the members of a running cluster must not become a second one.
        if self.node.has_empty_disk()
            && let Some(why) = self.peers.refusal()
        {
            return Some(format!("this node has no data yet, and no link to a member: {why}"));
        }
        self.peers.exclusion().map(|why| format!("this node cannot link to most members: {why}"))
    }

    fn handle_request(&mut self, waiter: Waiter, mut request: Request) {
        if let Some(reason) = self.isolation() {
            let failure = Failure::Refused { acks: 0, needed: 0, reason, maybe_done: false };
            return self.answer(waiter, Reply::Failed(failure));
        }
        let kind = kind_of(&request);
        // Reads need no context, and must not take the room of writes.
        request.context.take_if(|_| !kind.writes());
        let bytes = write_bytes(&request);
        let key = match &request.operation {
            Operation::Scan(scan) => scan.prefix.clone(),
            _ => request.key.clone(),
        };
        let pending = Pending { waiter, kind, key, bytes, since_us: self.now.mono_us };
        let tag = self.state.waiting.insert(pending);
        if kind != Kind::Scan {
            self.state.hot_keys.note(&request.key);
        }
        let unfinished = || UnfinishedWrites {
            bytes: self.state.waiting.bytes(),
            most_bytes: self.node.limits().queue_bytes(UNFINISHED_WRITES_MAX_BYTES),
            usual_timeout_ms: self.node.usual_timeout_ms(),
        };
        if kind.writes()
            && let Err(failure) = unfinished().check(&mut request, bytes)
        {
            self.state.stats.writes_refused[kind as usize] += 1;
            self.reply(tag, Reply::Failed(failure));
        } else if kind == Kind::Get && self.state.waiting.len() < self.node.in_flight_limit() {
            match self.state.waiting.join(tag, request) {
                Some(request) => self.begin_read(tag, request),
                None => self.state.stats.coalesced += 1,
            }
        } else {
            self.step(Input::Client { tag, request });
        }
    }

    /// Carries out all effects, and those that follow from them at once.
    fn carry_out(&mut self) {
        self.state.waiting.end_joining();
        while !self.state.output.effects.is_empty() {
            let mut effects = std::mem::take(&mut self.state.spare);
            std::mem::swap(&mut effects, &mut self.state.output.effects);
            self.send_before_loads(&mut effects);
            let mut keys = effects.iter().filter_map(|effect| match effect {
                Effect::Load { key, .. } => Some(&key[..]),
                _ => None,
            });
            if keys.clone().nth(1).is_some() {
                self.storage.engine().prefetch(&mut keys);
            }
            for effect in effects.drain(..) {
                self.apply(effect);
            }
            self.state.spare = effects;
            self.begin_waiting_reads();
        }
    }

    /// Lets the peers work on a batch while this node loads its own records. Leaves the loads.
    fn send_before_loads(&mut self, effects: &mut Vec<Effect>) {
        let is_load = |effect: &Effect| matches!(effect, Effect::Load { .. });
        if effects.iter().filter(|it| is_load(it)).count() < MANY_LOADS
            || !effects.iter().any(|it| matches!(it, Effect::Send { .. }))
        {
            return;
        }
        effects.extract_if(.., |it| !is_load(it)).for_each(|effect| self.apply(effect));
        // No message of an epoch may leave unless its members are on disk.
        if self.state.failed.is_none() && self.state.output.effects.is_empty() {
            self.flush_peers();
        }
    }

    fn flush_peers(&mut self) {
        let now = self.clocks.now();
        let held = self.state.stragglers.choose(now.mono_us, |id| self.node.is_waiting(id));
        for peer in self.peers.flush(&self.node, now, held) {
            self.step(Input::Disconnected { peer });
            // What follows from it leaves at once, in the next round.
            self.state.at_once = true;
        }
    }

    /// Carries out what is left to do, then saves and sends everything.
    fn finish_round(&mut self) {
        self.carry_out();
        self.continue_redis();
        while self.storage.commits_inline() && !self.state.saves.is_empty() {
            let saved = self.storage.commit(std::mem::take(&mut self.state.saves));
            self.handle(saved);
            self.carry_out();
        }
        self.seal(false);
        self.begin_tasks();
        self.state.loaded_bytes = 0;
        self.collect_steps();
        // While few requests come, the next round commits, unless something arrives before it. That
        // is cheaper and quicker than to wake the writer.
        let waits = self.state.pace.is_calm() && self.storage.is_calm(&self.state.saves);
        if !waits && !self.state.saves.is_empty() {
            self.storage.queue(&mut self.state.saves);
        }
        if self.state.failed.is_some() {
            return;
        }
        self.flush_peers();
        // A message that a link delays must not wait for that commit as well.
        if !self.state.saves.is_empty() && self.peers.next_delayed_send().is_some() {
            self.storage.queue(&mut self.state.saves);
        }
        let State { clients, ready, at_once, redis, .. } = &mut self.state;
        clients.flush(self.now.mono_us, |place| ready.push((Owner::Client(place), true)));
        *at_once |= !redis.calls.is_empty();
        if self.state.draining.is_some()
            && self.state.waiting.is_empty()
            && self.state.redis.calls.is_empty()
            && self.state.clients.have_caught_up()
            && let Some(reply) = self.state.draining.take()
        {
            let _ = reply.send(());
        }
    }

    /// Ends the saves so far with their entry in the journal of the summary.
    fn seal(&mut self, is_last: bool) {
        self.carry_out();
        if self.state.search.is_none() {
            let State { seal, saves, .. } = &mut self.state;
            internal::seal(&mut self.node, is_last, seal);
            seal.drain(..).for_each(|write| saves.push(0, write));
        }
    }

    /// Whether requests have come lately. Then background work yields.
    fn serves(&self) -> bool {
        self.now.mono_us < self.state.serves_until_us
    }

    fn apply(&mut self, effect: Effect) {
        match effect {
            Effect::Send { to, message } => {
                self.state.stats.sent.count(&message);
                if matches!(message, Message::Found { .. } | Message::Stored { .. }) {
                    self.state.serves_until_us = self.now.mono_us + SERVES_US;
                }
                let spare = || self.node.can_do_without(to, &message, self.now);
                self.state.stragglers.note(to, self.state.waiting.len(), spare);
                self.peers.send(to, message);
            }
            Effect::Load { ticket, key, expires_us } => {
                let Some(result) = self.may_load().then(|| self.storage.peek(&key)).flatten()
                else {
                    return self.storage.load(ticket, key, expires_us);
                };
                self.state.loaded_bytes += result.iter().flatten().map(Bytes::len).sum::<usize>();
                // To time a read from memory would take about as long as the read.
                internal::set_service_us(&mut self.node, 0);
                self.step(Input::Loaded { ticket, result });
                // Otherwise all that a round reads would be in memory at once.
                if let Some(answer) = self.state.output.effects.pop_if(|it| it.answers_read()) {
                    self.apply(answer);
                }
            }
            Effect::Scan { ticket, after, until, limit, bytes } => {
                self.scan(ticket, Range { after, until, limit, bytes });
            }
            Effect::Save { ticket, key, record, expires_s } => {
                self.state.saves.put(ticket, key, record, expires_s);
            }
            Effect::Expire { up_to_s } => self.storage.engine().expire(up_to_s),
            Effect::Remove { ticket, key } => self.state.saves.push(ticket, Write::Remove { key }),
            Effect::Reply { tag, reply } => {
                self.state.serves_until_us = self.now.mono_us + SERVES_US;
                self.reply(tag, reply);
            }
            Effect::Timer { at_us, timer } => self.state.timers.set(timer, at_us),
            Effect::Topology(_) => self.follow(),
            Effect::Event(event) => self.log_event(event),
        }
    }

    fn may_load(&self) -> bool {
        self.state.loaded_bytes < self.node.limits().queue_bytes(ROUND_BYTES)
    }

    fn scan(&self, ticket: Ticket, range: Range) {
        let Some(percent) = self.node.background_percent(ticket) else {
            return self.storage.scan(ticket, range);
        };
        let percent = if self.serves() { percent } else { 100 };
        self.storage.scan_in_background(BackgroundScan { ticket, range, percent });
    }

    /// Switches to the members of a new epoch. First writes them to disk, so that after a crash the
    /// node does not return to an epoch older than one that it has told others about.
    fn follow(&mut self) {
        let state = self.node.epoch_state();
        let members = &state.members;
        if !members.has(self.shared.id()) {
            tracing::warn!("this node has left the cluster; stop it, or join with another id");
        }
        self.link_to(members);
        self.log_recoveries(&state);
        self.state.losses.log(state.agreement.as_ref().and_then(|it| it.loss.as_ref()));
        if let Some(agreement) = &state.agreement
            && state.agreement != self.identity.agreement()
        {
            let (cluster_id, features) = (agreement.id, &agreement.features);
            tracing::info!(cluster_id, ?features, "features are active");
            let origin = Origin::new(self.shared.id(), members, Some(cluster_id));
            self.state.saves.push(0, origin.write());
            *self.shared.keyspaces.lock() = agreement.settings.all_keyspaces();
            self.shared.set_agreement(state.agreement.clone());
            self.peers.introduce_again();
        }
        // Nor may it come back in this epoch as one that has all its data.
        let unmarked =
            if self.node.has_empty_disk() { unmark(self.storage.engine()) } else { Ok(()) };
        let keep = |()| self.identity.keep(self.shared.fingerprint(), state).map_err(Into::into);
        self.state.failed = unmarked.map_err(ServeError::from).and_then(keep).err();
        self.mark_founder();
        self.log_warnings();
    }

    fn log_event(&mut self, event: Event) {
        // The laboratory takes detection times from the lines with `monotonic_us`.
        let now = crate::clocks::machine_us;
        match &event {
            Event::PeerUp { peer } => tracing::info!(%peer, monotonic_us = now(), "peer is up"),
            Event::PeerHeard { peer } => {
                tracing::info!(%peer, monotonic_us = now(), "peer is heard again")
            }
            Event::PeerSuspect { peer, score } => {
                tracing::info!(%peer, score, "peer is suspect");
            }
            Event::PeerDown { peer } => tracing::warn!(%peer, monotonic_us = now(), "peer is down"),
            Event::PeerFailed { peer } => {
                tracing::error!(%peer, "peer has failed: remove or replace it");
            }
            Event::PeerDeaf { peer } => {
                tracing::warn!(
                    %peer,
                    monotonic_us = now(),
                    "peer has not confirmed this node's heartbeats and gets no requests until it \
                     does; this is normal just after a restart"
                );
            }
            Event::ClockDrift { peer, ahead_ms } => {
                self.state.stats.drifts += 1;
                if self.state.stats.drifts.is_power_of_two() {
                    tracing::warn!(%peer, ahead_ms, "dropped batches: the peer's clock is ahead");
                }
            }
            Event::Paused { late_ms } => tracing::warn!(late_ms, "this node had paused"),
            Event::Reached(branch) => tracing::debug!("{}", branch.name()),
            Event::TopologyChanged { epoch } => tracing::info!(epoch, "the topology has changed"),
            Event::TooLarge { key } => {
                tracing::error!(
                    ?key,
                    "cannot take over a key: its siblings are too large together; read it at level \
                     `one` and write it with that version, or delete it"
                )
            }
            Event::Bootstrapped if !self.node.cluster_state().has(self.shared.id()) => {}
            Event::Bootstrapped if self.node.agreement().is_some_and(|it| it.loss.is_some()) => {
                tracing::info!("received what the others have left of this node's data")
            }
            Event::Bootstrapped => {
                tracing::info!("received all data that this node owns from the others")
            }
            Event::OutdatedDisk => tracing::warn!(
                "this data folder lacks writes that its node has acknowledged, as an old copy \
                 does; reading all data from the others"
            ),
            Event::NewerSelfSeen { incarnation: it } if self.state.newer_self == Some(*it) => {}
            Event::NewerSelfSeen { incarnation } => {
                self.state.newer_self = Some(*incarnation);
                tracing::error!(
                    incarnation,
                    "another process uses the id of this node, or its data \
                    folder was restored from a copy"
                );
            }
        }
        self.publish_ready();
    }

    /// A node that has just started knows of no living peer, and would refuse requests that the
    /// cluster can serve. So it lets clients in when it is ready, or has given up on its peers. In
    /// a new cluster all owners are empty at first, and find out within moments that there is
    /// nothing to read.
    fn publish_ready(&mut self) {
        if self.state.search.is_some() {
            self.shared.set_serving(Some(SEEKING));
            return self.shared.set_ready(Some(SEEKING));
        }
        let why_not = self.node.why_not_ready().or_else(|| {
            let is_early = !self.shared.is_open() && !self.node.knows_its_peers();
            is_early.then_some("most owners of some range have not been heard yet")
        });
        let now_us = self.now.mono_us;
        let age_us = now_us.saturating_sub(*self.state.started_us.get_or_insert(now_us));
        let is_awaited = |id| match self.node.health(id) {
            Health::Deaf => age_us < CONFIRMS_US,
            health => health == Health::Unheard,
        };
        let is_creating = self.node.awaits_keyspaces() && age_us < FILLS_US;
        let why_not = why_not.or(is_creating.then_some("creating the keyspaces of the node file"));
        let ready = why_not.is_none();
        let is_filling = is_creating || self.node.is_bootstrapping() && age_us < FILLS_US;
        for why in self.node.refused_keyspaces().iter().skip(self.state.logged_refusals) {
            tracing::warn!("ignoring a keyspace of the node file: {why}");
            self.state.logged_refusals += 1;
        }
        if !self.shared.is_open() && (ready || !is_filling && !self.peers.ids().any(is_awaited)) {
            self.shared.open();
            match why_not {
                None => tracing::info!("accepting requests of clients"),
                Some(why) => tracing::info!("answering clients, but not ready: {why}"),
            }
        }
        // First, since the reason may ask for a restart.
        if let Some(Err(error)) = self.node.superseded_by().map(|it| self.identity.go_above(it)) {
            tracing::warn!("cannot note the incarnation that the others know: {error}");
        }
        let hangs = self.storage.hangs().then_some(crate::storage::HANGS);
        let why_not_serving = why_not.and_then(|why| match self.shared.is_open() {
            true => self.node.why_not_serving().or(self.isolation().map(|_| why)),
            false => Some(why),
        });
        self.shared.set_serving(why_not_serving.or(hangs));
        self.shared.set_ready(why_not.or(hangs));
    }

    fn report(&self) -> Report {
        let inactive = FEATURES.iter().filter_map(|feature| self.node.require(feature).err());
        Report {
            inactive_features: inactive.collect(),
            node: self.node.status_at(self.clocks.now().mono_us),
            members: self.node.cluster_state(),
            layout: self.node.layout(),
            condition: self.node.condition(),
            agreement: self.node.agreement().cloned(),
            exclusion: self.peers.exclusion().map(ToString::to_string),
            wait: self.state.search.as_ref().map(|it| it.wait.clone()),
            wall_us: self.clocks.now().wall_us,
            is_settling: self.node.is_settling(),
            is_purging: self.node.is_purging(),
            is_fenced: self.node.is_fenced(),
            awaits_admission: internal::awaits_admission(&self.node),
            rebalance: self.node.rebalance_plan(),
            jobs: self.node.running_jobs(),
            scanned_records: self.node.scanned_records(),
            detector_messages: internal::detector_messages(&self.node),
            job_costs: self.node.job_costs(),
            due_bytes: self.node.due_bytes(),
            warnings: self.warnings(),
            driver: self.stats(),
        }
    }

    fn stats(&self) -> DriverStats {
        let mut stats = self.state.stats.clone();
        stats.dropped = self.peers.dropped();
        stats.bytes_by_peer = self.peers.bytes_by_peer();
        stats.sent.bytes = self.peers.sent_bytes;
        stats.sessions = self.state.clients.count(clients::Kind::Session) as u64;
        stats.redis = self.state.redis.stats().clone();
        stats.redis.connections = self.state.clients.count(clients::Kind::Redis) as u64;
        stats.cpu_us = crate::clocks::thread_cpu_us();
        stats.waiting = self.state.waiting.len() as u64;
        stats.hot_keys = self.state.hot_keys.top();
        stats.slow_requests = self.state.slow_log.count;
        stats.storage_durations = self.storage.durations.histograms();
        stats.is_damaged = self.storage.problem().is_some();
        stats.saves_bytes = self.storage.waiting_bytes() as u64;
        stats
    }
}
