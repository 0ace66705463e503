//! The loop of the one thread that owns the node and its sockets.
//!
//! ```text
//!   sleep ─► a turn for each socket ────► frames ─┐
//!            inbox: calls, loads, saves ──────────┼─► step … ─► one write per receiver ─► sleep
//!            timers ──────────────────────────────┘
//! ```
//!
//! Nothing in a round waits, and no socket can fill one.

use super::recovery::dismissal;
use super::{Driver, ROUND};
use crate::clients::{Client, Kind};
use crate::error::ServeError;
use crate::inbox::Inbound;
use crate::net::io_threads::Notice;
use crate::net::socket::{READ_BYTES, Socket, Stream};
use mio::{Events, Poll, Token};
use quorate_api::overload::ROUND_US;
use quorate_api::{Header, Message};
use quorate_protocol::Input;
use quorate_protocol::topology::{ClusterState, EpochState};
use quorate_redis::ClientId;
use quorate_strategies::NodeId;
use quorate_wire::Unreadable;
use quorate_wire::frame::Frame;
use rustix::event::{PollFd, PollFlags, Timespec};
use rustix::io::Errno;
use std::io;
use std::time::Duration;

/// How often a busy driver looks for more input before it sends.
const FURTHER_POLLS: usize = 2;

/// For so long a peer is read in a round. Its heartbeats may wait behind a large record, which one
/// read in each round would take seconds to receive.
const PEER_US: u64 = 2_000;

/// Whose socket it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    Client(usize),
    /// A peer that sends to us.
    Incoming(usize),
    /// A peer to which we send.
    Link(usize),
}

impl Owner {
    /// The token 0 is that of the inbox.
    fn token(self) -> Token {
        let (kind, place) = match self {
            Owner::Client(place) => (1, place),
            Owner::Incoming(place) => (2, place),
            Owner::Link(number) => (3, number),
        };
        Token(place * 8 + kind)
    }

    fn of(token: Token) -> Option<Owner> {
        let place = token.0 / 8;
        match token.0 % 8 {
            1 => Some(Owner::Client(place)),
            2 => Some(Owner::Incoming(place)),
            3 => Some(Owner::Link(place)),
            _ => None,
        }
    }
}

/// Waits for an event, but does not take it. Returns what is left to wait. `Poll` itself rounds up
/// to milliseconds, which would make a link with a delay of 0.1 ms ten times as slow.
fn wait_exactly(poll: &Poll, limit: Duration) -> Duration {
    let mut sockets = [PollFd::new(poll.registry(), PollFlags::IN)];
    let waited = Timespec::try_from(limit).map(|it| rustix::event::poll(&mut sockets, Some(&it)));
    if matches!(waited, Ok(Ok(_) | Err(Errno::INTR))) { Duration::ZERO } else { limit }
}

impl Driver {
    /// Runs until it is told to end.
    ///
    /// # Errors
    /// If the members of a new epoch cannot be written to disk.
    pub fn run(mut self) -> Result<(), ServeError> {
        let (mut events, mut buffer) = (Events::with_capacity(ROUND), vec![0; READ_BYTES]);
        // Otherwise the kernel adds up to 50 µs to each delay of a link.
        quorate_platform::set_timer_slack(1_000);
        quorate_platform::name_thread(c"driver");
        if let Some(why) = self.node.outdated().filter(|_| !self.node.is_fenced()) {
            tracing::warn!("not ready: {why}");
        }
        self.finish_round();
        self.publish_ready();
        while !self.state.ended {
            let idle_since_us = self.clocks.now().mono_us;
            let is_quiet = !self.sleep(&mut events) && !self.state.saves.is_empty();
            let saved =
                is_quiet.then(|| self.storage.commit(std::mem::take(&mut self.state.saves)));
            self.now = self.clocks.now();
            let (began_us, is_idle) = (self.now.mono_us, !self.serves());
            self.node.set_idle(is_idle);
            match saved {
                Some(saved) => self.handle(saved),
                None => self.state.pace.slept(began_us.saturating_sub(idle_since_us)),
            }
            // Inputs come before timers: after a stall, the failure detectors must see the queued
            // heartbeats before they judge anybody for missing ones.
            self.take_inputs(began_us, &mut buffer);
            // What has arrived meanwhile, such as a finished commit, rides with this round.
            for _ in 0..if self.state.pace.is_calm() { 0 } else { FURTHER_POLLS } {
                self.state.at_once = true;
                if !self.sleep(&mut events) {
                    break;
                }
                self.take_inputs(began_us, &mut buffer);
            }
            self.fire_timers(began_us);
            self.finish_round();
            if let Some(error) = self.state.failed.take() {
                return Err(error);
            }
        }
        self.seal(true);
        self.storage.queue(&mut self.state.saves);
        Ok(())
    }

    /// Steps the node through what the ready sockets and the inbox have.
    fn take_inputs(&mut self, began_us: u64, buffer: &mut [u8]) {
        let (mut put_off, mut ready) = (0, std::mem::take(&mut self.state.spare_ready));
        std::mem::swap(&mut ready, &mut self.state.ready);
        for (behind, (owner, is_closed)) in (0..ready.len()).rev().zip(ready.drain(..)) {
            if matches!(owner, Owner::Client(_)) && self.now.mono_us > began_us + ROUND_US {
                self.state.ready.insert(put_off, (owner, is_closed));
                put_off += 1;
            } else if self.receive(owner, buffer) {
                self.state.ready.push((owner, is_closed));
            } else if is_closed {
                // No event will tell of the end that follows the last bytes.
                self.receive(owner, buffer);
            }
            // What a socket holds is unknown until it is read, so each counts as one request.
            self.node.set_backlog(behind + self.state.ready.len());
            // Loads of several sockets are prefetched together, but they must not pile up.
            if self.state.output.effects.len() > ROUND / 4 {
                self.carry_out();
            }
        }
        self.state.spare_ready = ready;
        let mut first_us = None;
        for _ in 0..ROUND {
            let Ok(inbound) = self.inbox.try_recv() else { break };
            self.now = self.clocks.now();
            if let Inbound::Saved { .. } = inbound {
                self.storage.window.taken(self.clocks.true_us());
            }
            self.handle(inbound);
            if self.now.mono_us > *first_us.get_or_insert(self.now.mono_us) + ROUND_US {
                break;
            }
        }
        self.carry_out();
    }

    /// Waits for sockets, for the inbox or for a timer, and notes whose sockets can be read.
    /// Returns whether anything has arrived.
    fn sleep(&mut self, events: &mut Events) -> bool {
        let timer = self.state.timers.next().min(self.state.stragglers.due_us());
        let timer = self.clocks.true_us_of(timer);
        let delayed = self.peers.next_delayed_send().filter(|delayed| *delayed < timer);
        let at_once = std::mem::take(&mut self.state.at_once)
            || !(self.state.ready.is_empty() && self.state.saves.is_empty());
        let is_empty = self.inbox.sleep();
        let limit = match delayed {
            _ if !is_empty || at_once => Duration::ZERO,
            None => self.clocks.until(timer),
            Some(delayed) => wait_exactly(&self.poll, self.clocks.until(delayed)),
        };
        let woken = self.poll.poll(events, Some(limit));
        let has_notices = self.inbox.wake();
        if let Err(error) = woken
            && error.kind() != io::ErrorKind::Interrupted
        {
            tracing::error!("cannot wait for sockets: {error}");
        }
        let left = self.state.ready.len();
        for event in events.iter() {
            let Some(owner) = Owner::of(event.token()) else { continue };
            if let (Owner::Client(place), true) = (owner, event.is_writable()) {
                self.state.clients.changed(place);
            }
            if event.is_readable() || event.is_read_closed() || event.is_error() {
                self.note_readable(left, owner, event.is_read_closed());
            }
        }
        for notice in
            has_notices.then(|| self.state.clients.threads.take_notices()).into_iter().flatten()
        {
            match notice {
                Notice::Readable(place) => self.note_readable(left, Owner::Client(place), false),
                Notice::Writable(place) => self.state.clients.changed(place),
            }
        }
        !(is_empty && events.is_empty() && self.state.ready.is_empty())
    }

    /// `left`: so many sockets were ready before this wake-up.
    fn note_readable(&mut self, left: usize, owner: Owner, has_ended: bool) {
        match self.state.ready[..left].iter_mut().find(|(other, _)| *other == owner) {
            Some((_, is_closed)) => *is_closed |= has_ended,
            None => self.state.ready.push((owner, has_ended)),
        }
    }

    pub(super) fn open_client(&mut self, client: Client) -> ClientId {
        let id = self.state.clients.open(client);
        let owner = Owner::Client(id.place);
        if let Some(stream) = self.state.clients.stream(id) {
            stream.watch(self.poll.registry(), owner.token());
        }
        self.state.ready.push((owner, false));
        id
    }

    /// Watches a new socket of a peer.
    pub(super) fn watch(&mut self, stream: &mut Stream, owner: Owner) {
        stream.watch(self.poll.registry(), owner.token());
        // Some of it may have been received already.
        self.state.ready.push((owner, false));
    }

    /// Takes what one socket has received. Returns whether there may be more.
    fn receive(&mut self, owner: Owner, buffer: &mut [u8]) -> bool {
        match owner {
            Owner::Client(place) => match self.state.clients.at(place) {
                Some((id, Kind::Session)) => self.receive_session(id, buffer),
                Some((id, Kind::Redis)) => self.receive_redis(id, buffer),
                None => false,
            },
            Owner::Incoming(place) => {
                let mut first_us = None;
                loop {
                    let received = self.peers.receive(place, buffer);
                    self.now = self.clocks.now();
                    let taken = received.and_then(|more| self.take_frames(place).map(|()| more));
                    let (more, now_us) = (self.or_refuse(place, taken), self.now.mono_us);
                    if !more || now_us > *first_us.get_or_insert(now_us) + PEER_US {
                        return more;
                    }
                }
            }
            Owner::Link(number) => {
                if let Some((peer, topology)) = self.peers.receive_close(number, buffer) {
                    let topology = topology.filter(|_| !self.node.has_given_up(peer));
                    topology.into_iter().for_each(|it| self.step(Input::Removed(it.into())));
                    self.step(Input::Disconnected { peer });
                }
                false
            }
        }
    }

    pub(super) fn accept_peer(&mut self, mut socket: Socket, first: Frame, named: Option<NodeId>) {
        let place = self.peers.next_incoming();
        self.watch(&mut socket.stream, Owner::Incoming(place));
        self.peers.accept(socket, named);
        let taken = self.take_messages(place, first).and_then(|()| self.take_frames(place));
        self.or_refuse(place, taken.map(|()| true));
    }

    /// Closes the connection of a peer after an error.
    fn or_refuse(&mut self, place: usize, taken: io::Result<bool>) -> bool {
        taken.unwrap_or_else(|error| {
            if error.kind() == io::ErrorKind::InvalidData {
                tracing::warn!("refused a link: {error}");
            }
            if let Some(peer) = self.peers.refuse(place, &error.to_string()) {
                self.step(Input::Disconnected { peer });
            }
            false
        })
    }

    /// Takes the frames that a peer has sent.
    fn take_frames(&mut self, place: usize) -> io::Result<()> {
        while let Some(frame) = self.peers.next_frame(place)? {
            self.take_messages(place, frame)?;
        }
        Ok(())
    }

    /// The refusal carries the topology, so that the node learns of its removal.
    fn refuse_if_removed(&mut self, header: &Header) -> io::Result<()> {
        let says_so =
            |it: &ClusterState| it.epoch >= header.epoch && it.removed.contains(&header.from);
        let Some(members) = self.identity.members().filter(says_so) else { return Ok(()) };
        if members.epoch > header.epoch && self.state.removed_callers.insert(header.from) {
            tracing::warn!(peer = %header.from, "a node that has left still runs; stop it");
        }
        Err(dismissal(&EpochState::new(members, self.identity.agreement())))
    }

    fn take_messages(&mut self, place: usize, frame: Frame) -> io::Result<()> {
        let ((header, fingerprint), mut items) = frame.open::<(Header, u64)>()?;
        self.peers.check_certificate(place, header.from)?;
        let mut messages = Vec::with_capacity(32);
        while items.next_item()? {
            match items.message() {
                Ok(message) => messages.push(message),
                Err(Unreadable::Later) => {}
                Err(Unreadable::Hello(error)) => return Err(error.into()),
                Err(Unreadable::Other(error)) => {
                    self.state.stats.malformed += 1;
                    tracing::warn!(peer = %header.from, "dropped a message: {error}");
                }
            }
        }
        let hello = if let [Message::Hello(it)] = &messages[..] { Some(*it.clone()) } else { None };
        self.note_caller(&header, fingerprint, hello.as_ref())?;
        if let Some(hello) = hello {
            let defaults = hello.node.as_ref().map(|it| it.defaults);
            self.peers.introduced(place, hello);
            self.check_sender(place, header, fingerprint)?;
            defaults.into_iter().for_each(|it| self.step(Input::Introduced(header.from, it)));
            return Ok(());
        }
        self.check_sender(place, header, fingerprint)?;
        self.state.stats.peer_batches.record(messages.len() as u64);
        self.step(Input::Peer { header, messages });
        Ok(())
    }

    fn check_sender(&mut self, place: usize, header: Header, fingerprint: u64) -> io::Result<()> {
        let is_foreign = fingerprint != self.shared.fingerprint();
        if !is_foreign && header.to == self.shared.id() {
            self.refuse_if_lost(place, &header)?;
        }
        let admitted = self.peers.admit(place, &header, &self.node);
        let is_behind = header.epoch < self.node.epoch();
        let is_out = self.peers.is_out_of_touch(header.from, is_behind, self.now.mono_us);
        let certificate = self.peers.check_withdrawal(place);
        let is_out = is_out || certificate.is_err();
        if admitted.is_ok() && !is_foreign && header.to == self.shared.id() && is_out {
            self.refuse_if_removed(&header)?;
        }
        certificate?;
        // A caller with another id matters only if it began with this node's file. Then the first
        // members may have lost their disks, and founded a second cluster.
        let is_unrelated = is_foreign && admitted.is_err();
        let is_unknown = is_foreign || self.peers.number(header.from).is_none();
        if is_unknown
            && !is_unrelated
            && header.to == self.shared.id()
            && !self.node.awaits_recovery()
        {
            let was_outdated = self.node.outdated().is_some();
            self.step(Input::Stranger { epoch: header.epoch, is_foreign });
            if !was_outdated && self.node.outdated().is_some() {
                let marked = self.identity.mark_outdated(header.epoch);
                marked.unwrap_or_else(|error| tracing::error!("cannot write `outdated`: {error}"));
            }
        }
        self.peers.check(place, header, fingerprint, admitted)
    }
}
