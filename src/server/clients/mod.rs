//! The connections of clients, whether they speak frames or the Redis protocol: their sockets,
//! their share of the memory budget, and their ends.
//!
//! ```text
//!   io_threads: 0   socket ◄──────────────────────────► driver: decode, step, encode
//!   io_threads: K   socket ◄─► I/O thread ◄─► a pipe ◄─► driver
//! ```

mod redis;
mod session;
#[cfg(test)]
mod tests;
pub mod waiting;

pub use redis::RedisClient;
pub use session::Session;

use crate::budget::{Memory, Room, Share};
use crate::net::io_threads::IoThreads;
use crate::net::socket::Stream;
use quorate_redis::ClientId;
use slab::Slab;
use std::sync::Arc;

/// So many sessions keep their buffers for the next frames: up to a MiB each, which is not counted.
const WITH_BUFFERS: usize = 128;

pub enum Client {
    Session(Box<Session>),
    Redis(Box<RedisClient>),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Redis,
    Session,
}

impl Client {
    fn kind(&self) -> Kind {
        match self {
            Client::Session(_) => Kind::Session,
            Client::Redis(_) => Kind::Redis,
        }
    }

    fn stream(&mut self) -> &mut Stream {
        match self {
            Client::Session(it) => it.stream(),
            Client::Redis(it) => &mut it.stream,
        }
    }

    fn bytes(&self) -> usize {
        match self {
            Client::Session(it) => it.bytes(),
            Client::Redis(it) => it.bytes(),
        }
    }

    fn is_closing(&self) -> bool {
        match self {
            Client::Session(it) => it.is_closing(),
            Client::Redis(it) => it.connection.is_closing(),
        }
    }

    /// How many requests it waits for. None: it holds no slot that closing it would free.
    fn weight(&self) -> Option<usize> {
        match self {
            Client::Session(it) => Some(it.outstanding()),
            Client::Redis(it) => it.connection.weight(),
        }
    }
}

struct Entry {
    client: Client,
    serial: u64,
    /// What it held when it was last counted.
    bytes: usize,
    is_dirty: bool,
}

/// The connections of one kind.
#[derive(Default)]
struct Usage {
    count: usize,
    /// What they held when all were last summed up, and the bytes that were added since.
    share: Option<Share>,
    grown: usize,
}

#[derive(Default)]
pub struct Clients {
    open: Slab<Entry>,
    serial: u64,
    /// The places of those that may have something to send.
    dirty: Vec<usize>,
    /// By [`Kind`].
    usage: [Usage; 2],
    memory: Arc<Memory>,
    /// After `open`, so that the threads get the last replies of all connections before they end.
    pub threads: IoThreads,
}

impl Clients {
    pub fn new(memory: Arc<Memory>, threads: IoThreads) -> Clients {
        Clients { memory, threads, ..Clients::default() }
    }

    pub fn open(&mut self, mut client: Client) -> ClientId {
        self.serial += 1;
        let id = ClientId { place: self.open.vacant_key(), serial: self.serial };
        self.threads.adopt(id.place, client.stream());
        if let Client::Session(session) = &mut client {
            session.keeps_buffers = id.place < WITH_BUFFERS;
        }
        self.usage[client.kind() as usize].count += 1;
        self.open.insert(Entry { client, serial: id.serial, bytes: 0, is_dirty: false });
        id
    }

    fn remove(&mut self, place: usize) {
        let kind = self.open.remove(place).client.kind();
        self.usage[kind as usize].count -= 1;
    }

    pub fn count(&self, kind: Kind) -> usize {
        self.usage[kind as usize].count
    }

    /// The connection that has a place now.
    pub fn at(&self, place: usize) -> Option<(ClientId, Kind)> {
        self.open.get(place).map(|it| (ClientId { place, serial: it.serial }, it.client.kind()))
    }

    #[inline]
    fn get(&mut self, id: ClientId) -> Option<&mut Client> {
        self.open.get_mut(id.place).filter(|it| it.serial == id.serial).map(|it| &mut it.client)
    }

    pub fn stream(&mut self, id: ClientId) -> Option<&mut Stream> {
        self.get(id).map(Client::stream)
    }

    /// [`Self::changed`] must follow if it has received something, or has something to send.
    #[inline]
    pub fn session(&mut self, id: ClientId) -> Option<&mut Session> {
        if let Client::Session(session) = self.get(id)? { Some(session) } else { None }
    }

    /// As [`Self::session`].
    #[inline]
    pub fn redis(&mut self, id: ClientId) -> Option<&mut RedisClient> {
        if let Client::Redis(connection) = self.get(id)? { Some(connection) } else { None }
    }

    /// The next flush visits this connection. If it has grown, the largest ones may be closed.
    pub fn changed(&mut self, place: usize) {
        let Some(entry) = self.open.get_mut(place) else { return };
        if !std::mem::replace(&mut entry.is_dirty, true) {
            self.dirty.push(place);
        }
        let (kind, bytes) = (entry.client.kind(), entry.client.bytes());
        let usage = &mut self.usage[kind as usize];
        usage.grown += bytes.saturating_sub(std::mem::replace(&mut entry.bytes, bytes));
        if usage.grown >= self.memory.limit / 64 {
            self.enforce_budget(kind);
        }
    }

    fn of(&self, kind: Kind) -> impl Iterator<Item = (usize, &Client)> {
        self.open.iter().map(|(at, it)| (at, &it.client)).filter(move |it| it.1.kind() == kind)
    }

    /// While a kind exceeds its budget, refuses its largest requests that are still arriving, and
    /// then closes its largest connections.
    fn enforce_budget(&mut self, kind: Kind) {
        let room = if kind == Kind::Redis { Room::Redis } else { Room::Sessions };
        loop {
            let bytes = self.of(kind).map(|it| it.1.bytes()).sum();
            let usage = &mut self.usage[kind as usize];
            (usage.share, usage.grown) = (None, 0);
            usage.share = Some(self.memory.hold(room, bytes));
            let sizes = self.of(kind).map(|(place, it)| (it.bytes(), place));
            let largest = self.memory.is_exceeded(room).then(|| sizes.max());
            let Some((bytes @ 1.., place)) = largest.flatten() else { return };
            if kind != Kind::Redis || !self.abandon_largest_request() {
                let who = if kind == Kind::Redis { "Redis clients" } else { "clients" };
                tracing::warn!(bytes, "{who} hold too much memory; closed the largest");
                self.remove(place);
            }
        }
    }

    fn abandon_largest_request(&mut self) -> bool {
        let all = self.open.iter_mut().filter_map(|(_, it)| match &mut it.client {
            Client::Redis(it) if it.connection.incomplete_bytes() > 0 => Some(&mut it.connection),
            _ => None,
        });
        all.max_by_key(|it| it.incomplete_bytes()).is_some_and(|it| it.abandon_request())
    }

    /// Sends the round's replies, with one system call for each client that has some. `resume` gets
    /// the places of those that may be read again.
    pub fn flush(&mut self, now_us: u64, mut resume: impl FnMut(usize)) {
        while let Some(place) = self.dirty.pop() {
            let Some(entry) = self.open.get_mut(place) else { continue };
            let (stays, resumes) = match &mut entry.client {
                Client::Session(it) => (it.send(), it.resumes()),
                Client::Redis(it) => {
                    (it.send(now_us), it.connection.resumes(self.memory.reply_bytes()))
                }
            };
            (entry.is_dirty, entry.bytes) = (false, entry.bytes.min(entry.client.bytes()));
            if !stays {
                self.remove(place);
            } else if resumes {
                resume(place);
            }
        }
        self.threads.wake();
    }

    /// Whether each socket was offered all its replies. If not, a notice will follow.
    pub fn have_caught_up(&mut self) -> bool {
        self.open.iter_mut().all(|(_, it)| !it.client.stream().is_catching_up())
    }

    /// Called periodically: returns freed memory, and lets lingering connections end.
    pub fn sweep(&mut self) {
        [Kind::Redis, Kind::Session].into_iter().for_each(|kind| self.enforce_budget(kind));
        let closing = self.open.iter().filter(|(_, it)| it.client.is_closing());
        self.dirty.extend(closing.map(|(place, _)| place));
    }

    /// Tells all sessions to send their next requests elsewhere.
    pub fn announce_end(&mut self, why: &str) {
        for (place, entry) in &mut self.open {
            if let Client::Session(session) = &mut entry.client {
                session.announce_end(why);
                self.dirty.push(place);
            }
        }
    }

    /// Takes no more requests. Each connection ends after its last reply.
    pub fn close_all(&mut self) {
        for (_, entry) in &mut self.open {
            match &mut entry.client {
                Client::Session(it) => it.close(),
                Client::Redis(it) => it.connection.close(),
            }
        }
        self.sweep();
    }

    /// Closes the Redis connection whose slot went to a newer one.
    pub fn evict(&mut self, slot: u64) {
        let has_it = |it: &Client| matches!(it, Client::Redis(it) if it.connection.slot() == slot);
        let found = self.of(Kind::Redis).find(|it| has_it(it.1)).map(|it| it.0);
        found.into_iter().for_each(|place| self.remove(place));
    }

    /// Closes so many connections at once: Redis clients before sessions, the least busy first.
    pub fn shed(&mut self, count: usize) {
        let rank = |(place, it): (_, &Entry)| Some((it.client.kind(), it.client.weight()?, place));
        let mut ranked = Vec::from_iter(self.open.iter().filter_map(rank));
        ranked.sort_unstable();
        ranked.into_iter().take(count).for_each(|(.., place)| self.remove(place));
    }
}
