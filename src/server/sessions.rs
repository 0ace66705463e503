//! The connections of clients, and the replies to each.

use super::access::Caller;
use super::budget::{Memory, Permit, Room, Share};
use super::inbox::SessionId;
use super::outbox::Outbox;
use super::socket::Socket;
use quorate_api::trace::Tracing;
use quorate_api::{Failure, Reply, Request};
use quorate_wire::TracedReply;
use quorate_wire::frame::{Batch, CLIENT_BODY_BYTES, Frame, Kind};
use slab::Slab;
use std::sync::Arc;

/// If a client's unread replies exceed one such part of the memory budget, its requests wait.
const UNREAD_PART: usize = 16;

/// So many sessions keep their buffers for the next frames: up to a MiB each, which is not counted.
const WITH_BUFFERS: SessionId = 128;

const UNREAD_FRAMES: usize = 64;

/// A session may have so many requests for each one that the node could still take.
const SHARE: usize = 4;

/// By what part of the time that passes two clocks may drift apart: one in so many.
const DRIFT_ONE_IN: u64 = 2_000;

/// A session whose batches are all too old for so long is closed. Its client's clock may have stood
/// still, which looks the same; the next session takes that clock as it is.
const LATE_US: u64 = 3_000_000;

/// How often a client hears that its frame is still arriving.
const ARRIVING_US: u64 = 200_000;

struct Session {
    _permit: Permit,
    caller: Arc<Caller>,
    tracing: Tracing,
    socket: Socket,
    outbox: Outbox,
    /// Requests that the node has not answered yet.
    outstanding: usize,
    /// The client sends no more.
    closing: bool,
    /// Nobody gets the replies any more.
    broken: bool,
    /// Its requests wait until it has read its replies.
    paused: bool,
    /// Our clock less the client's when a batch was quickest, and when that was.
    quickest: Option<(i64, u64)>,
    /// Since when each batch was older than a request allowed, and that age.
    late: Option<(u64, u64)>,
    /// Since when a frame is arriving, or when the client was last told so.
    arriving_us: Option<u64>,
}

impl Session {
    fn bytes(&self) -> usize {
        self.outbox.bytes() + self.socket.bytes()
    }

    fn abandon(&mut self) {
        (self.closing, self.broken) = (true, true);
        self.outbox.clear();
        self.socket.discard();
    }

    /// Whether nothing waits for the client any more.
    fn is_sent(&self) -> bool {
        self.broken || (self.outbox.is_empty() && self.socket.is_idle())
    }
}

#[derive(Default)]
pub struct Sessions {
    open: Slab<Session>,
    /// Sessions with something to send, or that are closing.
    dirty: Vec<SessionId>,
    /// Sessions that may be read again.
    pub resumed: Vec<SessionId>,
    /// Bytes that were added since all sessions were last summed up.
    grown: usize,
    memory: Arc<Memory>,
    /// What they held then.
    share: Option<Share>,
}

impl Sessions {
    pub fn new(memory: Arc<Memory>) -> Sessions {
        Sessions { memory, ..Sessions::default() }
    }

    /// The id of the next session.
    pub fn next_id(&self) -> SessionId {
        self.open.vacant_key()
    }

    pub fn open(&mut self, socket: Socket, _permit: Permit, caller: Arc<Caller>, tracing: Tracing) {
        let outbox = Outbox::new(Kind::Replies);
        let (outstanding, closing, broken, paused, quickest, late) = Default::default();
        let session = Session {
            _permit,
            caller,
            tracing,
            socket,
            outbox,
            outstanding,
            closing,
            broken,
            paused,
            quickest,
            late,
            arriving_us: None,
        };
        self.open.insert(session);
    }

    /// Receives once. Returns whether there may be more.
    pub fn receive(&mut self, id: SessionId, buffer: &mut [u8]) -> bool {
        let Some(session) = self.open.get_mut(id).filter(|session| !session.closing) else {
            return false;
        };
        session.paused = session.outbox.bytes() > self.memory.limit / UNREAD_PART;
        if session.paused {
            return false;
        }
        let (before, received) = (session.bytes(), session.socket.receive(buffer));
        self.grew(id, before);
        received.unwrap_or_else(|_| {
            self.close(id);
            false
        })
    }

    /// A session had `before` bytes. Closes the largest ones if all exceed the budget.
    fn grew(&mut self, id: SessionId, before: usize) {
        self.grown += self.open[id].bytes().saturating_sub(before);
        if self.grown < self.memory.limit / 64 {
            return;
        }
        self.recount();
        self.grown = 0;
        while self.memory.is_exceeded(Room::Sessions)
            && let Some((id, largest)) = self.open.iter_mut().max_by_key(|(_, it)| it.bytes())
            && largest.bytes() > 0
        {
            let bytes = largest.bytes();
            tracing::warn!(bytes, "clients hold too much memory; closed the one that held most");
            largest.abandon();
            self.dirty.push(id);
            self.recount();
        }
    }

    /// Updates the sessions' share of the memory budget.
    pub fn recount(&mut self) {
        let bytes = self.open.iter().map(|(_, session)| session.bytes()).sum();
        self.share = None;
        self.share = Some(self.memory.hold(Room::Sessions, bytes));
    }

    /// Passes a request on if the session's caller has the role for it.
    #[inline]
    pub fn authorize(&self, id: SessionId, request: Request) -> Result<Request, Failure> {
        self.open[id].caller.check_request(&request)?;
        Ok(request)
    }

    pub fn tracing(&self, id: SessionId) -> Tracing {
        self.open.get(id).map_or(Tracing::Off, |session| session.tracing)
    }

    /// The next frame that was received.
    pub fn next_frame(&mut self, id: SessionId) -> Option<Frame> {
        let session = self.open.get_mut(id).filter(|session| !session.closing)?;
        let frame = session.socket.frames.next_frame_up_to(CLIENT_BODY_BYTES);
        if id >= WITH_BUFFERS && matches!(frame, Ok(None)) {
            session.socket.frames.shrink();
        }
        frame.unwrap_or_else(|error| {
            self.stop(id, &error.to_string());
            None
        })
    }

    /// Takes no more requests, and ends the connection once nothing is outstanding.
    pub fn close(&mut self, id: SessionId) {
        if let Some(session) = self.open.get_mut(id) {
            session.closing = true;
            self.dirty.push(id);
        }
    }

    /// Closes a session, and tells its client why.
    pub fn stop(&mut self, id: SessionId, why: &str) {
        self.announce_end(id, why);
        self.close(id);
    }

    /// Closes so many sessions at once, first those that wait for the fewest replies.
    pub fn shed(&mut self, count: usize) {
        let mut ids = self.ids();
        ids.sort_by_key(|id| self.open[*id].outstanding);
        for id in ids.into_iter().take(count) {
            self.open[id].abandon();
            self.dirty.push(id);
        }
    }

    /// Tells a client to send its next requests elsewhere.
    pub fn announce_end(&mut self, id: SessionId, why: &str) {
        self.send_frame(id, Batch::single(Kind::End, &why.to_string()));
    }

    pub fn ids(&self) -> Vec<SessionId> {
        self.open.iter().map(|(id, _)| id).collect()
    }

    /// Answers a ping, unless the client has not even read the last answers.
    pub fn pong(&mut self, id: SessionId) {
        if self.open.get(id).is_some_and(|session| session.outbox.frames() < UNREAD_FRAMES) {
            self.send_frame(id, Batch::single(Kind::Pong, &()));
        }
    }

    /// All whole frames were taken. On a narrow link, a ping may wait behind the rest of one.
    pub fn note_rest(&mut self, id: SessionId, now_us: u64) {
        let Some(session) = self.open.get_mut(id) else { return };
        if session.socket.frames.bytes() == 0 {
            session.arriving_us = None;
        } else if now_us > *session.arriving_us.get_or_insert(now_us) + ARRIVING_US {
            session.arriving_us = Some(now_us);
            self.pong(id);
        }
    }

    fn send_frame(&mut self, id: SessionId, frame: Batch) {
        if let Some(session) = self.open.get_mut(id).filter(|session| !session.broken) {
            session.outbox.push_frame(frame);
            self.dirty.push(id);
        }
    }

    /// The socket takes more.
    pub fn writable(&mut self, id: SessionId) {
        if self.open.get_mut(id).is_some_and(|session| !session.is_sent()) {
            self.dirty.push(id);
        }
    }

    /// How much longer a batch was on its way than the quickest one of its session: in queues, in
    /// the network, or in front of a process that stood still.
    pub fn age_us(&mut self, id: SessionId, sent_us: u64, now_us: u64) -> u64 {
        let Some(session) = self.open.get_mut(id).filter(|_| sent_us > 0) else { return 0 };
        let took = now_us.wrapping_sub(sent_us) as i64;
        let age_us = session.quickest.map_or(0, |(least, found_us)| {
            let drift = (now_us.saturating_sub(found_us) / DRIFT_ONE_IN) as i64;
            took.saturating_sub(least).saturating_sub(drift).max(0) as u64
        });
        if age_us == 0 {
            session.quickest = Some((took, now_us));
        }
        session.late.take_if(|(_, allowed_us)| age_us <= *allowed_us);
        age_us
    }

    /// A request was refused because it was older than allowed.
    pub fn note_late(&mut self, id: SessionId, allowed_us: u64, now_us: u64) {
        let Some(session) = self.open.get_mut(id).filter(|it| !it.closing) else { return };
        if now_us > session.late.get_or_insert((now_us, allowed_us)).0 + LATE_US {
            self.stop(id, "all requests seem old: the client's clock may have stood still");
        }
    }

    /// One more request waits for its reply.
    pub fn expect(&mut self, id: SessionId) {
        if let Some(session) = self.open.get_mut(id) {
            session.outstanding += 1;
        }
    }

    /// Whether a session may have the request that was just expected, if the node has `free` places
    /// for requests. So some always stay free for others (Choudhury and Hahne, 1998).
    pub fn is_within_share(&self, id: SessionId, free: usize) -> bool {
        self.open.get(id).is_none_or(|session| session.outstanding <= 1 + SHARE * free)
    }

    /// The reply to an expected request. Every request gets its reply, and what became of a write
    /// takes no space; but a client that does not read gets no more values.
    pub fn reply(&mut self, id: SessionId, tag: u64, reply: impl Into<TracedReply>) {
        let mut reply = reply.into();
        let Some(session) = self.open.get_mut(id) else { return };
        session.outstanding = session.outstanding.saturating_sub(1);
        if matches!(reply.reply, Reply::Read(_))
            && !self.memory.allows_more(Room::Sessions, session.outbox.bytes())
        {
            let what = "this client does not read its replies fast enough".to_string();
            reply.reply = Reply::Failed(Failure::Overloaded { what });
        }
        let (is_first, before) = (session.outbox.is_empty(), session.bytes());
        if !session.broken {
            session.outbox.push(&(tag, reply));
        }
        if is_first || session.closing {
            self.dirty.push(id);
        }
        self.grew(id, before);
    }

    /// Sends the round's replies: one system call for each client.
    pub fn flush(&mut self) {
        while let Some(id) = self.dirty.pop() {
            let Some(session) = self.open.get_mut(id) else { continue };
            let Session { socket, outbox, .. } = session;
            let sent = socket.send(outbox, |frame| {
                frame.seal(&());
            });
            if id >= WITH_BUFFERS {
                socket.shrink();
                outbox.shrink();
            }
            if sent.is_err() {
                session.abandon();
            }
            let is_over = session.closing && session.outstanding == 0 && session.is_sent();
            if session.paused && session.outbox.bytes() <= self.memory.limit / UNREAD_PART {
                session.paused = false;
                self.resumed.push(id);
            }
            if is_over {
                self.open.remove(id);
            }
        }
    }

    pub fn len(&self) -> usize {
        self.open.len()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::super::socket::Stream;
    use super::*;
    use mio::net::UnixStream;
    use quorate_wire::frame::Frames;

    const UNREAD_BYTES: usize = 1 << 20;
    const REPLIES_BYTES: usize = 4 << 20;
    const ALL_BYTES: usize = 8 << 20;

    /// A session, and the socket of its client.
    fn open(sessions: &mut Sessions) -> (SessionId, Socket) {
        let (client, node) = UnixStream::pair().unwrap();
        let id = sessions.next_id();
        sessions.open(
            Socket::new(Stream::Unix(node), Frames::default()),
            Permit::default(),
            Caller::unrestricted(),
            Tracing::Off,
        );
        (id, Socket::new(Stream::Unix(client), Frames::default()))
    }

    /// The replies of the next frame; None if there is no frame.
    fn replies(client: &mut Socket) -> Option<Vec<(u64, Reply)>> {
        client.receive(&mut vec![0; 1 << 20]).unwrap();
        let ((), mut items) = client.frames.next_frame().unwrap()?.open().unwrap();
        let mut replies = Vec::new();
        while items.next_item().unwrap() {
            replies.push(items.rest().unwrap());
        }
        Some(replies)
    }

    #[test]
    fn the_age_of_a_batch_is_what_it_took_beyond_the_quickest() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let (id, _client) = open(&mut sessions);
        let hour_us = 3_600_000_000;
        // The client's clock began an hour after ours, and a batch takes 200 us.
        let mut age_us =
            |sent_us, took_us| sessions.age_us(id, sent_us, hour_us + sent_us + took_us);
        assert_eq!(age_us(1, 500), 0);
        assert_eq!(age_us(1_000, 200), 0);
        assert_eq!(age_us(2_000, 300), 100);
        // The node was stopped for three seconds.
        assert!((2_998_000..3_000_000).contains(&age_us(10_000, 3_000_000)));
        assert_eq!(age_us(2 * hour_us, 200), 0);
        assert_eq!(age_us(0, 3_000_000), 0, "a client that does not say");
        // A clock that loses 0.01 % does not make its batches old.
        for hour in 3..30 {
            assert_eq!(age_us(hour * hour_us, 200 + hour * hour_us / 10_000), 0);
        }
        // Nor if they follow each other closely.
        for sent_us in (30 * hour_us..).step_by(500).take(10_000) {
            assert!(age_us(sent_us, 200 + sent_us / 10_000) <= 1);
        }
    }

    #[test]
    fn a_session_whose_clock_has_stood_still_is_closed_but_not_one_that_is_often_late() {
        for (punctual_every, is_closed) in [(100, true), (5, false)] {
            let mut sessions = Sessions::new(Memory::new(16).into());
            let (id, _client) = open(&mut sessions);
            for tenth in 0..50 {
                let now_us = 9_000_000 + tenth * 100_000;
                let lost_us = if tenth % punctual_every == 0 { 0 } else { 3_000_000 };
                if sessions.age_us(id, now_us - lost_us, now_us) > 1_000_000 {
                    sessions.note_late(id, 1_000_000, now_us);
                }
            }
            assert_eq!(sessions.open[id].closing, is_closed);
        }
    }

    #[test]
    fn greedy_sessions_leave_places_for_a_modest_one() {
        let (mut sessions, mut free) = (Sessions::default(), 1_000);
        for _ in 0..3 {
            let (id, _client) = open(&mut sessions);
            while sessions.is_within_share(id, free) {
                sessions.expect(id);
                free -= 1;
            }
        }
        assert!((5..20).contains(&free), "{free}");
    }

    #[test]
    fn unread_pongs_do_not_pile_up() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let (id, _client) = open(&mut sessions);
        (0..10_000).for_each(|_| sessions.pong(id));
        assert_eq!(sessions.open[id].outbox.frames(), UNREAD_FRAMES);
    }

    #[test]
    fn a_closed_session_ends_after_its_last_reply() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let (id, mut client) = open(&mut sessions);
        let reply = || Reply::Written { context: Default::default(), stand_ins: 0 };
        sessions.expect(id);
        sessions.expect(id);
        sessions.close(id);
        sessions.reply(id, 1, reply());
        sessions.flush();
        assert_eq!(replies(&mut client), Some(vec![(1, reply())]));
        assert_eq!((replies(&mut client), sessions.len()), (None, 1), "one is outstanding");
        sessions.reply(id, 2, reply());
        sessions.flush();
        assert_eq!(replies(&mut client), Some(vec![(2, reply())]));
        assert!(client.receive(&mut [0]).is_err());
        assert_eq!((sessions.len(), sessions.next_id()), (0, id), "the slot is used again");
    }

    #[test]
    fn many_clients_that_do_not_read_are_closed_and_a_modest_one_is_not() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let mut clients: Vec<_> = (0..20).map(|_| open(&mut sessions)).collect();
        for (id, _) in &clients {
            let context = vec![0; if *id == 0 { 1 } else { UNREAD_BYTES }].into();
            sessions.reply(*id, 1, Reply::Written { context, stand_ins: 0 });
        }
        sessions.flush();
        assert_eq!(sessions.len(), ALL_BYTES / UNREAD_BYTES);
        assert!(replies(&mut clients[0].1).is_some());
    }

    #[test]
    fn a_client_that_does_not_read_gets_outcomes_but_no_more_values() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let (id, mut client) = open(&mut sessions);
        let large = Reply::Written { context: vec![0; REPLIES_BYTES / 4 + 1].into(), stand_ins: 0 };
        (0..5).for_each(|tag| sessions.reply(id, tag, large.clone()));
        sessions.flush();
        assert!(!sessions.receive(id, &mut [0]), "nor are its requests read");
        sessions.reply(id, 5, Reply::Read(Default::default()));
        sessions.reply(id, 6, Reply::Written { context: Default::default(), stand_ins: 0 });
        let last = loop {
            sessions.writable(id);
            sessions.flush();
            match replies(&mut client) {
                Some(replies) if replies[0].0 == 5 => break replies,
                _ => {}
            }
        };
        assert!(matches!(last[0], (5, Reply::Failed(Failure::Overloaded { .. }))), "{last:?}");
        assert!(matches!(last[1], (6, Reply::Written { .. })));
        assert_eq!(sessions.resumed, [id]);
    }

    #[test]
    fn only_some_idle_sessions_keep_their_buffers() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let clients: Vec<_> = (0..=WITH_BUFFERS).map(|_| open(&mut sessions)).collect();
        let keeps = [0, clients.len() - 1].map(|id| {
            let ping = quorate_wire::frame::single(Kind::Ping, &"x".repeat(9_000));
            sessions.open[id].socket.frames.room().extend_from_slice(&ping);
            let frame = sessions.next_frame(id).unwrap();
            assert!(sessions.next_frame(id).is_none());
            sessions.pong(id);
            sessions.flush();
            (!frame.body.is_unique(), sessions.open[id].bytes() > 0)
        });
        assert_eq!(keeps, [(true, true), (false, false)]);
    }

    #[test]
    fn a_client_hears_of_the_node_while_its_frame_arrives() {
        let mut sessions = Sessions::new(Memory::new(16).into());
        let _client = open(&mut sessions);
        sessions.open[0].socket.frames.room().extend_from_slice(b"q");
        let pongs = [0, 1, 2 * ARRIVING_US, 2 * ARRIVING_US + 1].map(|now_us| {
            sessions.note_rest(0, now_us);
            sessions.open[0].outbox.frames()
        });
        assert_eq!(pongs, [0, 0, 1, 1]);
    }
}
