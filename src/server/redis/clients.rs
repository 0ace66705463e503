//! All Redis connections of the driver, within their share of the memory budget.

use super::connection::{Call, Connection, Ticket, Turn};
use super::error::PREFIXES;
use super::shared::Shared;
use super::workers::Workers;
use crate::budget::{Memory, Room, Share};
use quorate_protocol::{Node, Now};
use quorate_wire::TracedReply;
use slab::Slab;
use std::collections::VecDeque;
use std::sync::Arc;

#[derive(Clone, Debug, Default)]
pub struct Stats {
    pub connections: u64,
    pub commands: u64,
    pub(super) accepted: u64,
    pub(super) errors: [u64; PREFIXES.len()],
}

impl Stats {
    pub fn errors_by_prefix(&self) -> impl Iterator<Item = (&'static str, u64)> {
        PREFIXES.into_iter().zip(self.errors)
    }
}

#[derive(Default)]
pub struct Clients {
    open: Slab<Box<Connection>>,
    /// The places of connections that may have something to send.
    dirty: Vec<usize>,
    /// Requests that the driver must hand to the node.
    pub calls: VecDeque<Call>,
    pub shared: Shared,
    pub workers: Workers,
    memory: Arc<Memory>,
    share: Option<Share>,
    /// Bytes that were added since `share` was taken.
    grown: usize,
}

impl Clients {
    pub fn new(memory: Arc<Memory>) -> Clients {
        Clients { memory, ..Clients::default() }
    }

    pub fn next_place(&self) -> usize {
        self.open.vacant_key()
    }

    pub fn open(&mut self, connection: Box<Connection>) {
        self.open.insert(connection);
        self.shared.stats.connections += 1;
        self.shared.stats.accepted += 1;
    }

    fn remove(&mut self, place: usize) {
        self.open.remove(place);
        self.shared.stats.connections -= 1;
    }

    /// Gives a connection its turn, and reads the clock after the socket. Returns whether it needs
    /// another one.
    pub fn receive(
        &mut self,
        place: usize,
        buffer: &mut [u8],
        node: &Node,
        now: impl FnOnce() -> Now,
    ) -> bool {
        let Clients { open, shared, calls, .. } = self;
        let Some(connection) = open.get_mut(place) else { return false };
        let (before, has_more) = (connection.bytes(), connection.receive(buffer));
        let mut turn = Turn { node, now: now(), place, shared, calls };
        let has_more = connection.take_commands(&mut turn, has_more);
        self.changed(place, before);
        has_more
    }

    pub fn answer(&mut self, ticket: Ticket, reply: TracedReply, node: &Node, now: Now) {
        let (Clients { open, shared, calls, .. }, place) = (&mut *self, ticket.place);
        if let Some(connection) = open.get_mut(place).filter(|it| it.session.id == ticket.id) {
            let before = connection.bytes();
            connection.answer(&mut Turn { node, now, place, shared, calls }, ticket, reply);
            self.changed(place, before);
        }
    }

    /// A connection had `before` bytes. If all exceed the budget, refuses the largest requests that
    /// are still arriving, and then closes the largest connections.
    fn changed(&mut self, place: usize, before: usize) {
        self.mark_dirty(place);
        self.grown += self.open[place].bytes().saturating_sub(before);
        if self.grown >= self.memory.limit / 64 {
            self.enforce_budget();
        }
    }

    fn enforce_budget(&mut self) {
        self.grown = 0;
        loop {
            let sizes = || self.open.iter().map(|(place, it)| (it.bytes(), place));
            self.share = None;
            self.share = Some(self.memory.hold(Room::Redis, sizes().map(|it| it.0).sum()));
            let largest = self.memory.is_exceeded(Room::Redis).then(|| sizes().max());
            let Some((bytes @ 1.., place)) = largest.flatten() else { return };
            let incomplete = self.open.iter().map(|(place, it)| (it.incomplete_bytes(), place));
            if let Some((1.., place)) = incomplete.max()
                && self.open[place].abandon_request()
            {
                continue;
            }
            tracing::warn!(bytes, "Redis clients hold too much memory; closed the largest");
            self.remove(place);
        }
    }

    pub fn mark_dirty(&mut self, place: usize) {
        self.dirty.push(place);
    }

    /// Sends the round's replies, with one system call for each client that has some.
    pub fn flush(&mut self, now_us: u64, mut resume: impl FnMut(usize)) {
        self.dirty.sort_unstable();
        self.dirty.dedup();
        while let Some(place) = self.dirty.pop() {
            let Some(connection) = self.open.get_mut(place) else { continue };
            if !connection.send(now_us) {
                self.remove(place);
            } else if connection.resumes() {
                resume(place);
            }
        }
    }

    /// Called periodically: returns freed memory, and lets lingering connections end.
    pub fn sweep(&mut self) {
        self.enforce_budget();
        let closing = self.open.iter().filter(|(_, it)| it.session.is_closing);
        self.dirty.extend(closing.map(|(place, _)| place));
    }

    /// Takes no more commands. Each connection ends after its last reply.
    pub fn close_all(&mut self) {
        self.open.iter_mut().for_each(|(_, it)| it.session.is_closing = true);
        self.sweep();
    }

    /// Closes the connection whose slot went to a newer one.
    pub fn evict(&mut self, id: u64) {
        if let Some((place, _)) = self.open.iter().find(|(_, it)| it.session.id == id) {
            self.remove(place);
        }
    }

    /// Closes up to `count` connections, the least busy first. Returns how many.
    pub fn shed(&mut self, count: usize) -> usize {
        let settled = self.open.iter().filter(|(_, it)| it.session.is_settled());
        let mut chosen = Vec::from_iter(settled.map(|(place, it)| (it.weight(), place)));
        chosen.sort_unstable();
        chosen.truncate(count);
        chosen.iter().for_each(|(_, place)| self.remove(*place));
        chosen.len()
    }
}
