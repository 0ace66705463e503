//! A connection of HTTP or gRPC, which the node closes if others need its room.

mod authority;
mod frames;

use crate::access::Remote;
use crate::budget::{Activity, Budget, HTTP2_STREAM_BYTES, Permit, Share};
use crate::node::handle::NodeHandle;
use authority::Authority;
use frames::{Frames, Head, Piece};
use quorate_security::Stream;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

/// A request that has begun is active only with each such part. So one that trickles is idle.
const PROGRESS_BYTES: u64 = 4 << 10;

pub struct Connection {
    stream: Stream,
    _permit: Permit,
    /// Ends a connection that has not sent the preface of HTTP/2 by then.
    deadline: Option<Pin<Box<Sleep>>>,
    /// It is active again once it has received more than this.
    active_beyond: u64,
    pub activity: Arc<Activity>,
    backlogs: Budget,
    backlog: Option<Share>,
    /// What it had received when its backlog was counted.
    counted: u64,
    write_buffer: WriteBuffer,
    frames: Frames,
    resets: Resets,
    authority: Authority,
}

/// Counts the streams that a client of HTTP/2 has cancelled. `h2` keeps each for as long as the
/// connection cannot send, and does not tell when it lets go.
#[derive(Default)]
struct Resets {
    count: usize,
    share: Option<Share>,
}

impl Resets {
    /// Of a stream, and of the room for another one in a table that doubles.
    const BYTES: usize = 700;

    fn follow(&mut self, piece: &Piece, budget: &Budget) -> io::Result<()> {
        if !matches!(piece, Piece::Head(Head { kind: frames::RST_STREAM, .. })) {
            return Ok(());
        }
        self.count += 1;
        if self.count.is_power_of_two() {
            self.share = None;
            self.share = budget.take(self.count * Self::BYTES).map_err(|_| {
                tracing::warn!(self.count, "closed a connection: it cancels too many requests");
                io::ErrorKind::ConnectionAborted
            })?;
        }
        Ok(())
    }
}

/// Counts the buffer in which `h2` encodes frames. Long headers let it grow without a limit while
/// the client reads slowly, and it never shrinks. It is emptied before each flush.
struct WriteBuffer {
    budget: Budget,
    share: Option<Share>,
    largest: usize,
    /// Since the last flush. None: a body has been put behind it, and it takes no more.
    written: Option<usize>,
    /// Known by the first byte, which is a letter in HTTP/1.
    is_http2: Option<bool>,
}

impl WriteBuffer {
    fn new(budget: Budget) -> WriteBuffer {
        WriteBuffer { budget, share: None, largest: 0, written: Some(0), is_http2: None }
    }

    /// These parts are to be written. The first is the rest of the buffer.
    fn count(&mut self, parts: &[IoSlice<'_>]) -> io::Result<()> {
        let (Some(written), Some(rest)) = (self.written, parts.first()) else { return Ok(()) };
        self.written.take_if(|_| parts.len() > 1);
        let is_http2 = *self.is_http2.get_or_insert(rest.starts_with(&[0]));
        if is_http2 && written + rest.len() > self.largest {
            (self.largest, self.share) = ((written + rest.len()).next_power_of_two(), None);
            self.share = self.budget.take(self.largest).map_err(|_| {
                tracing::warn!("closed a connection: it asks for more headers than it reads");
                io::ErrorKind::ConnectionAborted
            })?;
        }
        Ok(())
    }
}

impl tonic::transport::server::Connected for Connection {
    type ConnectInfo = Arc<Activity>;

    fn connect_info(&self) -> Arc<Activity> {
        Arc::clone(&self.activity)
    }
}

impl Connection {
    pub fn new(
        stream: Stream,
        permit: Permit,
        activity: Arc<Activity>,
        node: &NodeHandle,
    ) -> Connection {
        activity.remote.get_or_init(|| Remote::of(&stream, &node.security));
        let backlogs = node.backlogs.clone();
        let write_buffer = WriteBuffer::new(backlogs.clone());
        Connection {
            stream,
            _permit: permit,
            deadline: None,
            active_beyond: 0,
            activity,
            backlogs,
            backlog: None,
            counted: 0,
            write_buffer,
            frames: Frames::default(),
            resets: Resets::default(),
            authority: Authority::default(),
        }
    }

    /// Afterwards, the pings of HTTP/2 notice a client that is silent.
    pub fn with_preface_within(self, limit: Duration) -> Connection {
        Connection { deadline: Some(Box::pin(sleep(limit))), ..self }
    }

    fn note_activity(&mut self, next_bytes: u64) {
        self.active_beyond = self.activity.received() + next_bytes;
        self.activity.latest_us.store(self.activity.clocks.true_us(), SeqCst);
    }

    fn count_backlog(&mut self) -> io::Result<()> {
        (self.counted, self.backlog) = (self.activity.received(), None);
        let bytes = self.backlogs.open.backlog(&self.activity);
        self.backlog = self.backlogs.take(bytes).map_err(|_| {
            tracing::warn!(bytes, "closed a connection: it goes on sending behind a stalled call");
            io::ErrorKind::ConnectionAborted
        })?;
        Ok(())
    }

    fn poll<T>(
        &mut self,
        context: &mut Context<'_>,
        io: impl FnOnce(Pin<&mut Stream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        self.activity.task.register(context.waker());
        if self.activity.is_evicted.load(SeqCst) {
            return Poll::Ready(Err(io::ErrorKind::ConnectionAborted.into()));
        }
        io(Pin::new(&mut self.stream), context)
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        to: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let (this, before) = (self.get_mut(), to.filled().len());
        if this.activity.received() >= this.counted + u64::from(HTTP2_STREAM_BYTES) {
            this.count_backlog()?;
            // Its calls have a turn, so that they notice what waits for them.
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        let result = this.poll(context, |stream, context| stream.poll_read(context, to));
        this.activity.received.fetch_add((to.filled().len() - before) as u64, SeqCst);
        let mut part = &mut to.filled_mut()[before..];
        while let Some(piece) = this.frames.next(&mut part) {
            this.resets.follow(&piece, &this.write_buffer.budget)?;
            this.authority.mend(piece);
        }
        if this.activity.received() > this.active_beyond {
            this.note_activity(PROGRESS_BYTES);
        }
        this.deadline.take_if(|_| this.frames.has_preface());
        if this.deadline.as_mut().is_some_and(|it| it.as_mut().poll(context).is_ready()) {
            return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
        }
        result
    }
}

impl AsyncWrite for Connection {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(context, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        this.write_buffer.count(parts)?;
        let bytes =
            ready!(this.poll(context, |it, context| it.poll_write_vectored(context, parts)))?;
        this.write_buffer.written = this.write_buffer.written.map(|it| it + bytes);
        this.note_activity(0);
        Poll::Ready(Ok(bytes))
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.write_buffer.written = Some(0);
        self.get_mut().poll(context, |stream, context| stream.poll_flush(context))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.get_mut().poll(context, |stream, context| stream.poll_shutdown(context))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::budget::Room;
    use crate::budget::calls::Calls;
    use crate::budget::tie_header;
    use crate::system::clocks::Clocks;

    #[test]
    fn unread_headers_are_counted_and_bodies_are_not_counted_twice() {
        let calls = Arc::new(Calls::new(Clocks::start(), &Default::default(), Arc::default()));
        let budget = Budget::new(&calls, Room::Backlogs);
        let mut header = axum::http::HeaderValue::from_static("unread");
        tie_header(budget.take(512 << 20), Some(&mut header));
        let bytes = vec![0; 1 << 20];
        let (short, long) = (IoSlice::new(&bytes[..9]), IoSlice::new(&bytes));
        let new = || WriteBuffer::new(budget.clone());
        let mut of_a_body = new();
        assert!(of_a_body.count(&[short, long]).is_ok() && of_a_body.count(&[long]).is_ok());
        assert!(new().count(&[long]).is_err());
        assert!(WriteBuffer { written: Some(1 << 20), ..new() }.count(&[short]).is_err());
        drop(header);
        assert!(new().count(&[long]).is_ok());
    }

    #[test]
    fn cancelled_streams_are_counted_however_their_frames_are_cut() {
        let calls = Arc::new(Calls::new(Clocks::start(), &Default::default(), Arc::default()));
        let budget = Budget::new(&calls, Room::Backlogs);
        let _all = budget.take(512 << 20);
        let is_closed = |first: &[u8], kind: u8, cut: usize| {
            let frames = [0, 0, 4, kind, 0, 0, 0, 0, 3, 0, 0, 0, 3].repeat(128);
            let (mut resets, mut stream) = (Resets::default(), Frames::default());
            [first, &frames].concat().chunks_mut(cut).any(|mut part| {
                let mut pieces = std::iter::from_fn(|| stream.next(&mut part));
                pieces.any(|it| resets.follow(&it, &budget).is_err())
            })
        };
        for cut in [1, 7, 9999] {
            assert!(is_closed(frames::PREFACE, 3, cut) && !is_closed(frames::PREFACE, 0, cut));
            assert!(!is_closed(b"PUT /v1/kv/kk HTTP/1.1\r\n", 3, cut));
        }
    }
}
