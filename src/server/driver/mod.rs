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

pub mod assembly;
mod effects;
mod epochs;
mod event_loop;
mod events;
mod hot_keys;
mod readiness;
mod recovery;
mod redis;
mod replies;
mod report;
mod requests;
mod reservations;
mod search;
mod sessions;
mod slow_log;
mod stragglers;
mod tasks;
mod timers;
mod traces;
mod warnings;
mod workers;

use crate::budget::Memory;
use crate::clients::waiting::{Waiter, Waiting};
use crate::clients::{Clients, Session};
use crate::error::ServeError;
use crate::inbox::{DriverStats, Inbound, Receiver, Sender};
use crate::net::io_threads::IoThreads;
use crate::net::socket::Socket;
use crate::node::handle::STOPPING;
use crate::node::shared::Shared;
use crate::peers::Peers;
use crate::storage::{Saves, Storage};
use crate::system::clocks::Clocks;
use event_loop::Owner;
use hot_keys::HotKeys;
use mio::Poll;
use quorate_api::Reply;
use quorate_engine::Write;
use quorate_folder::Identity;
use quorate_protocol::{Effect, Input, Node, Now, Output, Timer};
use slow_log::SlowLog;
use std::sync::Arc;
use timers::{Pace, Timers};
use tokio::sync::oneshot;
use workers::Workers;

/// The most inputs in one round from the inbox, and the most sockets.
const ROUND: usize = 256;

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
    losses: crate::node::losses::Log,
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
                self.state.losses.log_admission(self.node.awaits_admission());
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
            Inbound::Prepared(round) => self.step(Input::Prepared(round)),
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
                self.node.set_service_us(took_us);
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
                self.order(reply, |it, tag| it.step(Input::Order(tag, order)));
            }
            Inbound::Placed(placed) => self.step(Input::Placed(placed)),
            Inbound::Block(result) => self.step(Input::Block(result)),
            Inbound::LoaderFree => self.step(Input::LoaderFree),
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

    fn step_or_hold(&mut self, input: Input) {
        match &mut self.state.search {
            Some(search) => search.held.push(input),
            None => self.step(input),
        }
    }

    #[inline]
    fn step(&mut self, input: Input) {
        self.node.step(self.now, input, &mut self.state.output);
    }
}
