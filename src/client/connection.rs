//! One connection to one node.
//!
//! ```text
//!   submit ─► queue ─► Exchange: one task ─── Requests ──► node
//!                      callbacks (Sink) ◄──── Replies ────
//! ```
//!
//! The task first sends all that is queued in one frame, then receives. The callbacks for the
//! replies often submit further requests, which leave in the next frame without another wake-up.
//! `submit` and the task share one lock, which is never held while a callback runs.

use super::pending::{Entry, Pending};
use super::socket::receive;
use super::{ClientError, Options};
use parking_lot::Mutex;
use quorate_api::cluster::Hello;
use quorate_api::trace::Trace;
use quorate_api::{Failure, Operation, Reply, Request};
use quorate_security::{Connector, Stream};
use quorate_strategies::NodeId;
use quorate_wire::frame::{Batch, Frame, Frames, Kind, single};
use quorate_wire::{Malformed, TracedReply};
use std::collections::VecDeque;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;
use tokio::io::AsyncWrite;
use tokio::sync::{Notify, oneshot};
use tokio_util::io::poll_read_buf;
use tokio_util::sync::CancellationToken;

/// The most requests in one batch. With a limit, the first replies return before a long queue is
/// encoded.
const BATCH_REQUESTS: usize = 1024;
/// A batch with this many bytes takes no further request.
const BATCH_BYTES: usize = 1 << 20;

/// A larger request could end the session, and the other requests with it.
const REQUEST_BYTES: usize = quorate_wire::frame::CLIENT_BODY_BYTES / 4 * 3;
/// A restored record with its key may be larger. It gets a frame of its own.
const RECORD_BYTES: usize = quorate_wire::frame::CLIENT_BODY_BYTES - 1024;
/// A send queue attracts further requests until it has so many, or so many bytes.
const ATTRACTS_REQUESTS: usize = 64;
const ATTRACTS_BYTES: usize = 16 << 10;
/// The most bytes of keys and values in the send queue.
const QUEUE_BYTES: usize = 64 << 20;
const FIRST_BACKOFF: Duration = Duration::from_millis(20);
const MAX_BACKOFF: Duration = Duration::from_secs(1);
/// After it was suspended, a node refuses writes until 100 ms after it has read its backlog. Its
/// first answer can come before that.
const CATCH_UP: Duration = Duration::from_millis(300);
/// If requests wait and no reply has come for this long, the client prefers other nodes.
const QUIET_US: u64 = 200_000;
/// A node that has sent nothing for so many sweeps is asked whether it is alive.
const PING_SWEEPS: u32 = 20;
/// If it has still sent nothing after so many, it is suspended or unreachable. The connection is
/// closed, so that its requests fail now and not at their timeout. Sweeps are counted, not time: if
/// this process stands still, that does not make the node silent.
const DEAD_SWEEPS: u32 = 150;
/// The latest traces that are kept until they are taken.
const TRACES: usize = 256;

pub(super) struct Connection {
    pub node: NodeId,
    address: String,
    state: Mutex<State>,
    up: AtomicBool,
    /// Set when the node sends no replies for `QUIET_US` or a request times out. The next reply
    /// clears it.
    silent: AtomicBool,
    /// Whether a small batch waits to be sent.
    has_open_batch: AtomicBool,
    /// Whether a large one does.
    has_full_batch: AtomicBool,
    /// The requests that wait for a reply, or for its callback.
    in_flight: AtomicUsize,
}

struct State {
    connected: bool,
    /// Requests that wait for their reply, both queued and sent.
    pending: Pending,
    /// Requests that were not sent yet, with their tags.
    queue: VecDeque<(u64, Request)>,
    queued_bytes: usize,
    /// Wakes the connection's task when it waits for requests.
    task: Option<Waker>,
    /// Whether a reply has come since the last `sweep`.
    replied: bool,
    /// The time of the last `sweep` that found a new reply, or no waiting request.
    quiet_since_us: u64,
    /// Sweeps since the node has sent anything.
    unheard: u32,
    /// Whether it was asked since then if it is alive.
    pinged: bool,
    avoids_slow: bool,
    traces: VecDeque<Trace>,
}

/// What the task of a connection needs from its client.
#[derive(Clone)]
pub(super) struct SessionContext {
    pub connector: Connector,
    /// Notified when a connection is lost: the topology may have changed.
    pub lost: Arc<Notify>,
    pub connect_timeout: Duration,
    pub longest_pause: Duration,
    /// That of the seed. A node of another cluster may have taken the address of a member.
    pub fingerprint: u64,
}

fn size(request: &Request) -> usize {
    let value = match request.operation.unguarded() {
        Operation::Put { value, .. } => value.len(),
        Operation::Restore(record) => record.bytes().len(),
        Operation::Set(change) => change.bytes(),
        Operation::Atomic(atomic) => atomic.bytes(),
        Operation::Scan(scan) => {
            scan.prefix.len() + scan.cursor.len() + scan.start.len() + scan.end.len()
        }
        _ => 0,
    };
    request.key.len() + value
}

/// Whether a request costs little beside the system calls that carry it.
pub(super) fn is_small(request: &Request) -> bool {
    size(request) < ATTRACTS_BYTES / 8
}

impl Connection {
    pub fn new(node: NodeId, address: String, options: &Options) -> Self {
        let state = State {
            connected: false,
            pending: Pending::new(options.in_flight),
            queue: VecDeque::new(),
            queued_bytes: 0,
            task: None,
            replied: false,
            quiet_since_us: 0,
            unheard: 0,
            pinged: false,
            avoids_slow: options.avoids_slow,
            traces: VecDeque::new(),
        };
        let (up, silent, has_open_batch, has_full_batch, in_flight) = Default::default();
        Connection {
            node,
            address,
            state: Mutex::new(state),
            up,
            silent,
            has_open_batch,
            has_full_batch,
            in_flight,
        }
    }

    pub fn address(&self) -> &str {
        &self.address
    }

    pub fn is_up(&self) -> bool {
        self.up.load(Ordering::Relaxed)
    }

    /// Whether the node is connected and replies in time.
    pub fn is_responsive(&self) -> bool {
        self.is_up() && !self.silent.load(Ordering::Relaxed)
    }

    /// Whether no request waits for its reply.
    pub fn is_idle(&self) -> bool {
        self.state.lock().pending.len() == 0
    }

    /// Whether a further request would share its system calls with others.
    pub fn has_open_batch(&self) -> bool {
        self.has_open_batch.load(Ordering::Relaxed) && self.is_responsive()
    }

    pub fn has_full_batch(&self) -> bool {
        self.has_full_batch.load(Ordering::Relaxed)
    }

    pub fn in_flight(&self) -> usize {
        self.in_flight.load(Ordering::Relaxed)
    }

    /// Queues a request. If that is impossible, returns the entry and the reason. The request was
    /// then certainly not sent.
    pub fn submit(&self, entry: Entry, request: Request) -> Result<(), (Entry, Failure)> {
        let task = {
            let mut state = self.state.lock();
            if !state.connected {
                return Err((entry, Failure::Disconnected { maybe_done: false }));
            }
            let bytes = size(&request);
            let is_record = matches!(request.operation, Operation::Restore(_));
            if bytes > REQUEST_BYTES && !(is_record && bytes <= RECORD_BYTES) {
                let why = format!("a request of {bytes} bytes exceeds the maximum request size");
                return Err((entry, Failure::Invalid(why)));
            }
            if state.queued_bytes + bytes > QUEUE_BYTES {
                return Err((entry, self.overloaded()));
            }
            let tag = match state.pending.insert(entry) {
                Ok(tag) => tag,
                Err(entry) => return Err((entry, self.overloaded())),
            };
            state.queue.push_back((tag, request));
            state.queued_bytes += bytes;
            let is_open =
                state.queue.len() < ATTRACTS_REQUESTS && state.queued_bytes < ATTRACTS_BYTES;
            self.has_open_batch.store(is_open, Ordering::Relaxed);
            self.has_full_batch.store(!is_open, Ordering::Relaxed);
            self.in_flight.store(state.pending.len(), Ordering::Relaxed);
            state.task.take()
        };
        if let Some(task) = task {
            task.wake();
        }
        Ok(())
    }

    pub fn take_traces(&self) -> VecDeque<Trace> {
        std::mem::take(&mut self.state.lock().traces)
    }

    fn overloaded(&self) -> Failure {
        Failure::Overloaded { what: format!("this client's send queue for {} is full", self.node) }
    }

    /// Fails the requests that have timed out, and notices a node that has stopped replying. A
    /// request that is still in the queue is removed from it, so it was certainly not done.
    /// `overdue` is empty before and after; the caller keeps it to save allocations.
    pub fn sweep(&self, now_us: u64, overdue: &mut Vec<Entry>) {
        let (quiet, is_excused, task) = {
            let mut guard = self.state.lock();
            let state = &mut *guard;
            state.pending.take_overdue(now_us, overdue);
            if overdue.iter().any(|entry| !entry.sent) {
                state.queue.retain(|(tag, _)| state.pending.is_waiting(*tag));
                state.queued_bytes = state.queue.iter().map(|(_, request)| size(request)).sum();
            }
            self.in_flight.store(state.pending.len(), Ordering::Relaxed);
            state.unheard += 1;
            let is_news = [PING_SWEEPS, DEAD_SWEEPS].contains(&state.unheard);
            let is_excused = !state.avoids_slow && state.unheard < 2 * PING_SWEEPS;
            (state.is_quiet(now_us), is_excused, state.task.take_if(|_| is_news))
        };
        if let Some(task) = task {
            task.wake();
        }
        if is_excused || quiet || !overdue.is_empty() {
            self.silent.store(!is_excused, Ordering::Relaxed);
        }
        for entry in overdue.drain(..) {
            let maybe_done = entry.maybe_done();
            let failure = Failure::TimedOut { acks: 0, needed: 0, maybe_done };
            entry.sink.complete(entry.caller_tag, self.node, Reply::Failed(failure));
        }
    }

    /// Gives each reply of a batch to its callback. The callbacks run after the lock is released.
    /// `taken` is empty before and after; the caller keeps it to save allocations.
    fn deliver(&self, frame: Frame, taken: &mut Vec<(Entry, Reply)>) -> Result<(), Malformed> {
        self.silent.store(false, Ordering::Relaxed);
        let ((), mut replies) = frame.open()?;
        let mut take = |state: &mut State| {
            while replies.next_item()? {
                let (tag, reply) = replies.tagged::<TracedReply>()?;
                let Some(entry) = state.pending.take(tag) else { continue };
                let reply = reply.map(|it| state.keep_trace(it));
                let reply = reply.unwrap_or_else(|malformed| {
                    let reason = format!("cannot decode the reply of {}: {malformed}", self.node);
                    let maybe_done = entry.maybe_done();
                    Reply::Failed(Failure::Refused { acks: 0, needed: 0, reason, maybe_done })
                });
                taken.push((entry, reply));
            }
            Ok(())
        };
        let whole = {
            let mut state = self.state.lock();
            state.replied = true;
            take(&mut state)
        };
        for (entry, reply) in taken.drain(..) {
            entry.sink.complete(entry.caller_tag, self.node, reply);
        }
        whole
    }

    fn begin(&self) {
        {
            let mut state = self.state.lock();
            state.connected = true;
            state.heard();
        }
        self.silent.store(false, Ordering::Relaxed);
        self.up.store(true, Ordering::Relaxed);
    }

    /// Ends the session. All its requests fail as `Disconnected`.
    fn end(&self) {
        self.up.store(false, Ordering::Relaxed);
        let mut lost = Vec::new();
        {
            let mut state = self.state.lock();
            state.connected = false;
            state.queue.clear();
            state.queued_bytes = 0;
            state.pending.take_all(&mut lost);
        }
        for entry in lost {
            let maybe_done = entry.maybe_done();
            let failure = Failure::Disconnected { maybe_done };
            entry.sink.complete(entry.caller_tag, self.node, Reply::Failed(failure));
        }
    }
}

impl State {
    /// Whether requests wait, and no reply has come for `QUIET_US`.
    fn is_quiet(&mut self, now_us: u64) -> bool {
        if std::mem::take(&mut self.replied) || self.pending.len() == 0 {
            self.quiet_since_us = now_us;
        }
        now_us.saturating_sub(self.quiet_since_us) > QUIET_US
    }

    #[inline]
    fn keep_trace(&mut self, TracedReply { reply, trace, .. }: TracedReply) -> Reply {
        if let Some(trace) = trace {
            if self.traces.len() == TRACES {
                self.traces.pop_front();
            }
            self.traces.push_back(*trace);
        }
        reply
    }

    fn heard(&mut self) {
        (self.unheard, self.pinged) = (0, false);
    }

    fn wants_ping(&self) -> bool {
        self.unheard >= PING_SWEEPS && !self.pinged
    }

    /// Moves queued requests to the batch, and returns how many.
    fn fill(&mut self, batch: &mut Batch) -> usize {
        let mut count = 0;
        while count < BATCH_REQUESTS && batch.len() < BATCH_BYTES {
            let next = self.queue.pop_front_if(|it| count == 0 || size(&it.1) <= REQUEST_BYTES);
            let Some(request) = next else { break };
            self.queued_bytes -= size(&request.1);
            if self.pending.mark_sent(request.0) {
                batch.push(&request);
                count += 1;
            }
        }
        count
    }
}

/// A session: sends and receives until the connection breaks.
struct Exchange<'a> {
    connection: &'a Connection,
    stream: Stream,
    /// The clock of `sent_us`.
    begun: Duration,
    /// The frame that is being sent, and how much of it the socket has taken.
    batch: Batch,
    sent: usize,
    /// The socket took no more.
    is_full: bool,
    frames: Frames,
    taken: Vec<(Entry, Reply)>,
}

/// A clock that NTP does not slow down. Otherwise requests would seem older and older to the node.
fn unslewed() -> Duration {
    quorate_platform::unslewed()
}

impl<'a> Exchange<'a> {
    fn new(connection: &'a Connection, stream: Stream, frames: Frames) -> Self {
        let (batch, sent, is_full, taken) = (Batch::default(), 0, false, Vec::new());
        let begun = unslewed();
        Exchange { connection, stream, begun, batch, sent, is_full, frames, taken }
    }

    /// Ready when the connection is lost.
    fn poll(&mut self, context: &mut Context) -> Poll<io::Error> {
        loop {
            if let Poll::Ready(Err(error)) = self.poll_send(context) {
                return Poll::Ready(error);
            }
            match poll_read_buf(Pin::new(&mut self.stream), context, self.frames.room()) {
                Poll::Ready(Ok(0)) => return Poll::Ready(io::ErrorKind::UnexpectedEof.into()),
                Poll::Ready(Err(error)) => return Poll::Ready(error),
                // What is received may cause further requests.
                Poll::Ready(Ok(_)) => {
                    if let Err(error) = self.receive() {
                        return Poll::Ready(error);
                    }
                }
                Poll::Pending => {
                    let mut state = self.connection.state.lock();
                    if state.unheard >= DEAD_SWEEPS {
                        return Poll::Ready(io::ErrorKind::TimedOut.into());
                    }
                    if self.is_full || (state.queue.is_empty() && !state.wants_ping()) {
                        state.task = Some(context.waker().clone());
                        return Poll::Pending;
                    }
                }
            }
        }
    }

    /// Ready when nothing is left to send.
    fn poll_send(&mut self, context: &mut Context) -> Poll<io::Result<()>> {
        loop {
            while self.sent < self.batch.bytes().len() {
                let left = &self.batch.bytes()[self.sent..];
                let was_full = std::mem::replace(&mut self.is_full, true);
                self.sent += ready!(Pin::new(&mut self.stream).poll_write(context, left))?;
                self.is_full = false;
                if was_full {
                    // The node reads, so it is alive.
                    self.connection.state.lock().heard();
                }
            }
            // TLS may still hold the end of the frame.
            self.is_full = true;
            ready!(Pin::new(&mut self.stream).poll_flush(context))?;
            self.is_full = false;
            if !self.next_frame() {
                return Poll::Ready(Ok(()));
            }
            self.sent = 0;
        }
    }

    /// Puts what is queued into the next frame. False: there is nothing.
    fn next_frame(&mut self) -> bool {
        let mut state = self.connection.state.lock();
        if state.wants_ping() {
            state.pinged = true;
            self.batch.begin(Kind::Ping);
            self.batch.seal(&());
            return true;
        }
        self.connection.has_open_batch.store(false, Ordering::Relaxed);
        self.connection.has_full_batch.store(false, Ordering::Relaxed);
        self.connection.in_flight.store(state.pending.len(), Ordering::Relaxed);
        if state.queue.is_empty() {
            return false;
        }
        self.batch.begin(Kind::Requests);
        let count = state.fill(&mut self.batch);
        drop(state);
        if count > 0 {
            self.batch.seal(&((unslewed() - self.begun).as_micros() as u64 + 1));
        }
        count > 0
    }

    fn receive(&mut self) -> io::Result<()> {
        {
            let mut state = self.connection.state.lock();
            state.heard();
            // Callbacks need not wake the task that runs them.
            state.task = None;
        }
        while let Some(frame) = self.frames.next_frame()? {
            match frame.kind {
                Kind::Replies => self.connection.deliver(frame, &mut self.taken)?,
                // The node stops. It still answers what it has; new requests go to others.
                Kind::End => self.connection.up.store(false, Ordering::Relaxed),
                _ => {}
            }
        }
        Ok(())
    }
}

/// Runs `task` until `stop` is cancelled. Then the requests that still wait fail.
pub(super) async fn until(
    stop: CancellationToken,
    connection: Arc<Connection>,
    task: impl Future<Output = ()>,
) {
    stop.run_until_cancelled(task).await;
    connection.end();
}

/// Connects, serves requests, and reconnects for ever. Sends to `tried` after the first attempt to
/// connect, with the reason if the node has refused it.
pub(super) async fn run(
    connection: Arc<Connection>,
    context: SessionContext,
    tried: oneshot::Sender<Option<ClientError>>,
) {
    let mut tried = Some(tried);
    let (mut backoff, mut left) = (FIRST_BACKOFF, Duration::ZERO);
    let mut was_silent = false;
    loop {
        let (opened, refusal) = match open(&connection, &context).await {
            Ok(opened) => (Some(opened), None),
            Err(error) => (None, error.downcast().ok()),
        };
        if opened.is_some() {
            if was_silent {
                tokio::time::sleep(CATCH_UP).await;
            }
            connection.begin();
        }
        if let Some(tried) = tried.take() {
            // Only `Client::connect` waits for this. A later caller has dropped the receiver.
            let _ = tried.send(refusal);
        }
        if let Some(mut exchange) = opened {
            (backoff, left) = (FIRST_BACKOFF, Duration::ZERO);
            let error = std::future::poll_fn(|context| exchange.poll(context)).await;
            was_silent = error.kind() == io::ErrorKind::TimedOut;
        }
        connection.end();
        // This makes work for other nodes, so it backs off however short the pauses are.
        if left.is_zero() {
            context.lost.notify_one();
            (left, backoff) = (backoff, (2 * backoff).min(MAX_BACKOFF));
        }
        tokio::time::sleep(left.min(context.longest_pause)).await;
        left = left.saturating_sub(context.longest_pause);
    }
}

/// Connects, and waits until the node takes requests.
async fn open<'a>(connection: &'a Connection, of: &SessionContext) -> io::Result<Exchange<'a>> {
    let mut stream = of.connector.connect(&connection.address, None, of.connect_timeout).await?;
    let own = of.connector.hello();
    stream.send(&single(Kind::Ping, &own)).await?;
    let mut frames = Frames::default();
    let pong =
        tokio::time::timeout(of.connect_timeout, receive(&mut stream, &mut frames)).await??;
    if pong.kind == Kind::End {
        let (node, why) = (connection.node, pong.open()?.0);
        return Err(io::Error::other(ClientError::Refused { node, why }));
    }
    let (kind, ((node, hello), _)) = (pong.kind, pong.open::<((NodeId, u64), Hello)>()?);
    let is_expected = node.0 == connection.node || of.connector.is_indirect();
    if kind != Kind::Pong || !is_expected || node.1 != of.fingerprint {
        return Err(io::ErrorKind::ConnectionRefused.into());
    }
    Hello::check_release(Some(&hello)).map_err(io::Error::other)?;
    own.common_format(&hello).map_err(io::Error::other)?;
    Ok(Exchange::new(connection, stream, frames))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::Sink;
    use bytes::Bytes;

    #[derive(Default)]
    struct Seen(Mutex<Vec<(u64, Reply)>>);

    impl Sink for Seen {
        fn complete(&self, tag: u64, _: NodeId, reply: Reply) {
            self.0.lock().push((tag, reply));
        }
    }

    /// A connection that counts as connected, but has no server behind it. The tests take its
    /// batches themselves.
    fn connection() -> Connection {
        let connection = Connection::new(NodeId(1), "127.0.0.1:1".into(), &Options::default());
        connection.begin();
        connection
    }

    fn submit(connection: &Connection, tag: u64, seen: &Arc<Seen>, value_bytes: usize) {
        let (value, key) = (vec![0; value_bytes].into(), Bytes::from_static(b"key"));
        let operation =
            Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
        let request =
            Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None };
        let sink: Arc<dyn Sink> = seen.clone();
        let deadline_us = 10 * tag;
        let entry = Entry { caller_tag: tag, sink, deadline_us, write: true, sent: false };
        connection.submit(entry, request).map_err(|(_, failure)| failure).unwrap();
    }

    /// How many requests the next frame takes.
    fn fill(connection: &Connection) -> usize {
        connection.state.lock().fill(&mut Batch::new(Kind::Requests))
    }

    fn replies() -> Frame {
        let mut frames = Frames::default();
        frames.room().extend_from_slice(&single(Kind::Replies, &()));
        frames.next_frame().unwrap().unwrap()
    }

    #[test]
    fn everything_queued_travels_in_one_batch() {
        let (connection, seen) = (connection(), Arc::new(Seen::default()));
        assert_eq!(fill(&connection), 0);
        (0..5).for_each(|tag| submit(&connection, tag, &seen, 100));
        assert_eq!([fill(&connection), fill(&connection)], [5, 0]);
    }

    #[test]
    fn only_a_moderately_busy_client_has_a_favourite_and_it_changes_with_the_turn() {
        let new = |id| Arc::new(Connection::new(NodeId(id), String::new(), &Options::default()));
        let (all, seen) = ([2, 3, 1].map(new), Arc::new(Seen::default()));
        all.iter().for_each(|it| it.begin());
        let after = |count| {
            (0..count).for_each(|tag| submit(&all[0], tag, &seen, 1));
            let turns = (0..3).filter_map(|turn| crate::routing::favourite(all.iter(), turn));
            Vec::from_iter(turns.map(|it| it.node.0))
        };
        assert!(after(7).is_empty());
        assert_eq!(after(1), [1, 2, 3]);
        all[2].end();
        assert!(after(119).is_empty(), "a full batch overflows to the next node");
        fill(&all[0]);
        assert_eq!(after(1), [2, 3, 2]);
        assert!(after(1).is_empty());
    }

    #[test]
    fn large_values_close_a_batch_early() {
        let (connection, seen) = (connection(), Arc::new(Seen::default()));
        (0..5).for_each(|tag| submit(&connection, tag, &seen, BATCH_BYTES / 2));
        assert_eq!([(); 4].map(|()| fill(&connection)), [2, 2, 1, 0]);
        assert_eq!(connection.state.lock().queued_bytes, 0);
    }

    #[test]
    fn a_request_that_times_out_in_the_queue_is_never_sent() {
        let (connection, seen) = (connection(), Arc::new(Seen::default()));
        (1..=2).for_each(|tag| submit(&connection, tag, &seen, 100));
        connection.sweep(15, &mut Vec::new());
        let failure = Failure::TimedOut { acks: 0, needed: 0, maybe_done: false };
        assert_eq!(*seen.0.lock(), [(1, Reply::Failed(failure))]);
        assert!(!connection.is_responsive());
        assert_eq!(fill(&connection), 1, "only the second");
    }

    #[test]
    fn a_node_that_stops_replying_is_avoided_before_a_request_times_out() {
        let (connection, seen) = (connection(), Arc::new(Seen::default()));
        let sweep = |now_us| connection.sweep(now_us, &mut Vec::new());
        sweep(1_000_000);
        submit(&connection, 1_000_000, &seen, 100);
        sweep(1_000_000 + QUIET_US);
        assert!(connection.is_responsive());
        sweep(1_000_001 + QUIET_US);
        assert!(!connection.is_responsive());
        connection.deliver(replies(), &mut Vec::new()).unwrap();
        sweep(1_000_002 + QUIET_US);
        assert!(connection.is_responsive() && seen.0.lock().is_empty());
    }

    #[test]
    fn a_lost_session_tells_sent_from_unsent() {
        let (connection, seen) = (connection(), Arc::new(Seen::default()));
        submit(&connection, 1, &seen, 100);
        assert_eq!(fill(&connection), 1);
        submit(&connection, 2, &seen, 100);
        connection.end();
        let lost = |maybe_done| Reply::Failed(Failure::Disconnected { maybe_done });
        assert_eq!(*seen.0.lock(), [(1, lost(true)), (2, lost(false))]);
        assert_eq!(fill(&connection), 0);
    }

    /// The socket is there, but nobody serves it.
    #[tokio::test]
    async fn a_node_that_sends_nothing_is_pinged_and_then_given_up() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let connection = connection();
        let stream =
            Connector::default().connect(&address, None, Duration::from_secs(10)).await.unwrap();
        let mut exchange = Exchange::new(&connection, stream, Frames::default());
        let mut context = Context::from_waker(Waker::noop());
        let mut sweeps = |count| {
            (0..count).for_each(|_| connection.sweep(0, &mut Vec::new()));
            exchange.poll(&mut context)
        };
        assert!(sweeps(PING_SWEEPS).is_pending());
        let mut node = listener.accept().await.unwrap().0;
        let ping = receive(&mut node, &mut Frames::default()).await.unwrap();
        assert_eq!(ping.kind, Kind::Ping);
        assert!(sweeps(DEAD_SWEEPS - PING_SWEEPS - 1).is_pending());
        assert!(matches!(sweeps(1), Poll::Ready(error) if error.kind() == io::ErrorKind::TimedOut));
    }
}
