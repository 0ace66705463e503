//! The connection of a client that speaks frames, and the replies to it.

use crate::access::Caller;
use crate::budget::{Memory, Permit, Room};
use crate::net::outbox::Outbox;
use crate::net::socket::{Socket, Stream};
use quorate_api::overload::check_share;
use quorate_api::trace::Tracing;
use quorate_api::{Failure, Reply, Request};
use quorate_wire::TracedReply;
use quorate_wire::frame::{Batch, CLIENT_BODY_BYTES, Frame, Kind};
use std::sync::Arc;

/// If a client's unread replies exceed one such part of the memory budget, its requests wait.
const UNREAD_PART: usize = 16;

pub(super) const UNREAD_FRAMES: usize = 64;

/// By what part of the time that passes two clocks may drift apart: one in so many.
const DRIFT_ONE_IN: u64 = 2_000;

/// A session whose batches are all too old for so long is closed. Its client's clock may have stood
/// still, which looks the same; the next session takes that clock as it is.
const LATE_US: u64 = 3_000_000;

/// How often a client hears that its frame is still arriving.
pub(super) const ARRIVING_US: u64 = 200_000;

pub struct Session {
    _permit: Permit,
    caller: Arc<Caller>,
    pub tracing: Tracing,
    memory: Arc<Memory>,
    pub(super) socket: Socket,
    pub(super) outbox: Outbox,
    pub(super) keeps_buffers: bool,
    /// Requests that the node has not answered yet.
    outstanding: usize,
    /// The client sends no more.
    closing: bool,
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
    pub fn new(
        socket: Socket,
        _permit: Permit,
        caller: Arc<Caller>,
        tracing: Tracing,
        memory: Arc<Memory>,
    ) -> Session {
        let (outstanding, closing, paused, quickest, late) = Default::default();
        Session {
            _permit,
            caller,
            tracing,
            memory,
            socket,
            outbox: Outbox::new(Kind::Replies),
            keeps_buffers: false,
            outstanding,
            closing,
            paused,
            quickest,
            late,
            arriving_us: None,
        }
    }

    pub(super) fn stream(&mut self) -> &mut Stream {
        &mut self.socket.stream
    }

    pub(super) fn bytes(&self) -> usize {
        self.outbox.bytes() + self.socket.bytes()
    }

    pub(super) fn outstanding(&self) -> usize {
        self.outstanding
    }

    pub(super) fn is_closing(&self) -> bool {
        self.closing
    }

    fn has_too_much_unread(&self) -> bool {
        self.outbox.bytes() > self.memory.limit / UNREAD_PART
    }

    /// Receives once. Returns whether there may be more.
    pub fn receive(&mut self, buffer: &mut [u8]) -> bool {
        self.paused = !self.closing && self.has_too_much_unread();
        if self.closing || self.paused {
            return false;
        }
        let received = self.socket.receive(buffer);
        self.closing = received.is_err();
        received.unwrap_or(false)
    }

    /// Passes a request on if the session's caller has the role for it.
    #[inline]
    pub fn authorize(&self, request: Request) -> Result<Request, Failure> {
        self.caller.check_request(&request)?;
        Ok(request)
    }

    /// The next frame that was received.
    pub fn next_frame(&mut self) -> Option<Frame> {
        if self.closing {
            return None;
        }
        let frame = self.socket.frames.next_frame_up_to(CLIENT_BODY_BYTES);
        if !self.keeps_buffers && matches!(frame, Ok(None)) {
            self.socket.frames.shrink();
        }
        frame.unwrap_or_else(|error| {
            self.stop(&error.to_string());
            None
        })
    }

    /// Takes no more requests, and ends the connection once nothing is outstanding.
    pub(super) fn close(&mut self) {
        self.closing = true;
    }

    /// Closes the session, and tells its client why.
    pub fn stop(&mut self, why: &str) {
        self.announce_end(why);
        self.close();
    }

    /// Tells the client to send its next requests elsewhere.
    pub(super) fn announce_end(&mut self, why: &str) {
        self.outbox.push_frame(Batch::single(Kind::End, &why.to_string()));
    }

    /// Answers a ping, unless the client has not even read the last answers.
    pub fn pong(&mut self) {
        if self.outbox.frames() < UNREAD_FRAMES {
            self.outbox.push_frame(Batch::single(Kind::Pong, &()));
        }
    }

    /// All whole frames were taken. On a narrow link, a ping may wait behind the rest of one.
    pub fn note_rest(&mut self, now_us: u64) {
        if self.socket.frames.bytes() == 0 {
            self.arriving_us = None;
        } else if now_us > *self.arriving_us.get_or_insert(now_us) + ARRIVING_US {
            self.arriving_us = Some(now_us);
            self.pong();
        }
    }

    /// How much longer a batch was on its way than the quickest one of its session: in queues, in
    /// the network, or in front of a process that stood still.
    pub fn age_us(&mut self, sent_us: u64, now_us: u64) -> u64 {
        if sent_us == 0 {
            return 0;
        }
        let took = now_us.wrapping_sub(sent_us) as i64;
        let age_us = self.quickest.map_or(0, |(least, found_us)| {
            let drift = (now_us.saturating_sub(found_us) / DRIFT_ONE_IN) as i64;
            took.saturating_sub(least).saturating_sub(drift).max(0) as u64
        });
        if age_us == 0 {
            self.quickest = Some((took, now_us));
        }
        self.late.take_if(|(_, allowed_us)| age_us <= *allowed_us);
        age_us
    }

    /// A request was refused because it was older than allowed.
    pub fn note_late(&mut self, allowed_us: u64, now_us: u64) {
        if !self.closing && now_us > self.late.get_or_insert((now_us, allowed_us)).0 + LATE_US {
            self.stop("all requests seem old: the client's clock may have stood still");
        }
    }

    /// One more request waits for its reply. Fails if the session may not have it, when the node
    /// has `free` places for requests.
    pub fn expect(&mut self, free: usize) -> Result<(), Failure> {
        self.outstanding += 1;
        check_share(self.outstanding, free)
    }

    /// The reply to an expected request. Every request gets its reply, and what became of a write
    /// takes no space; but a client that does not read gets no more values.
    pub fn reply(&mut self, tag: u64, is_write: bool, mut reply: TracedReply) {
        self.outstanding = self.outstanding.saturating_sub(1);
        // An atomic update is answered like a read, and has taken effect by now.
        let has_values = match &reply.reply {
            Reply::Read(it) => !is_write || !it.values.is_empty(),
            Reply::Sum(it) => !it.values.is_empty(),
            _ => false,
        };
        if has_values && !self.memory.allows_more(Room::Sessions, self.outbox.bytes()) {
            let reason = "this client does not read its replies fast enough".to_string();
            reply.reply = Reply::Failed(match is_write {
                true => Failure::Refused { acks: 0, needed: 0, reason, maybe_done: true },
                false => Failure::Overloaded { what: reason },
            });
        }
        self.outbox.push(&(tag, reply));
    }

    /// Sends what the socket takes. Returns whether the connection stays open.
    pub(super) fn send(&mut self) -> bool {
        let sent = self.socket.send(&mut self.outbox, |frame| {
            frame.seal(&());
        });
        if !self.keeps_buffers {
            self.socket.shrink();
            self.outbox.shrink();
        }
        let is_done = self.closing && self.outstanding == 0 && self.outbox.is_empty();
        sent.is_ok() && !(is_done && self.socket.is_idle() && self.socket.stream.is_flushed())
    }

    /// Whether a pause has just ended.
    pub(super) fn resumes(&mut self) -> bool {
        self.paused && !self.has_too_much_unread() && std::mem::take(&mut self.paused)
    }
}
