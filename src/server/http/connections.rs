//! Bounds the connections of HTTP. A new one takes the place of the one that has been idle longest,
//! so that a pool that leaks does not lock out health checks and other clients.

use crate::clocks::Clocks;
use crate::listener::{FOR_CLIENTS, FOR_PEERS, Listener, check_room, move_down, note_refusal};
use futures_util::task::AtomicWaker;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Weak};
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::Notify;

/// Each can hold half a MiB of headers.
const MOST: usize = 2_048;

/// So many are taken even if gRPC has used up the open files of clients.
const LEAST: usize = 4;

/// The least time between two looks at all connections.
const SWEEP_US: u64 = 100_000;

pub struct Connections {
    listener: Listener,
    clocks: Clocks,
    open: Vec<Weak<Activity>>,
    /// A connection that has sent or received within this time may wait for an answer.
    idle_us: u64,
    /// Is told when a request finds no room. Silent clients may hold it with unread responses.
    pub crowded: Arc<Notify>,
    swept_us: u64,
}

pub struct Connection {
    stream: TcpStream,
    clocks: Clocks,
    activity: Arc<Activity>,
}

#[derive(Default)]
struct Activity {
    latest_us: AtomicU64,
    is_evicted: AtomicBool,
    task: AtomicWaker,
}

impl Activity {
    fn evict(&self) {
        self.is_evicted.store(true, SeqCst);
        self.task.wake();
    }
}

impl Connections {
    pub fn new(listener: Listener, timing: &quorate_config::Timing) -> Connections {
        let idle_us =
            1_000 * (u64::from(timing.read_timeout_ms) + u64::from(timing.write_timeout_ms));
        let (open, crowded, swept_us) = Default::default();
        Connections { listener, clocks: Clocks::start(), open, idle_us, crowded, swept_us }
    }

    fn evict_all_idle(&mut self) {
        let now_us = self.clocks.true_us();
        if now_us >= self.swept_us + SWEEP_US {
            self.swept_us = now_us;
            let open = self.open.iter().filter_map(Weak::upgrade);
            open.filter(|it| it.latest_us.load(SeqCst) + self.idle_us < now_us)
                .for_each(|idle| idle.evict());
        }
    }

    /// Without room for `new`, evicts the connection that has been idle longest.
    async fn make_room(&mut self, mut new: TcpStream) -> io::Result<TcpStream> {
        self.open.retain(|activity| activity.strong_count() > 0);
        let full = match self.open.len() {
            MOST.. => io::Error::other(format!("{MOST} are open over HTTP")),
            _ => match check_room(&new, FOR_CLIENTS) {
                Ok(()) => return Ok(new),
                Err(error) => error,
            },
        };
        if self.open.len() >= LEAST {
            let latest_us =
                |it: &Weak<Activity>| it.upgrade().map_or(0, |it| it.latest_us.load(SeqCst));
            let idle_since_us = self.clocks.true_us().saturating_sub(self.idle_us);
            let idlest = self.open.iter().map(latest_us).zip(0..).min();
            let (_, place) = idlest.filter(|(us, _)| *us < idle_since_us).ok_or(full)?;
            if let Some(idle) = self.open.swap_remove(place).upgrade() {
                idle.evict();
            }
            // Its task closes it.
            tokio::task::yield_now().await;
            new = move_down(new)?;
        }
        check_room(&new, FOR_PEERS + 5).map(|()| new)
    }
}

impl axum::serve::Listener for Connections {
    type Io = Connection;
    type Addr = ();

    async fn accept(&mut self) -> (Connection, ()) {
        let stream = loop {
            let new = tokio::select! {
                new = self.listener.accept() => new,
                () = self.crowded.notified() => {
                    self.evict_all_idle();
                    continue;
                }
            };
            if let Ok(stream) = self.make_room(new).await.inspect_err(note_refusal) {
                break stream;
            }
        };
        let clocks = self.clocks;
        let activity =
            Arc::new(Activity { latest_us: clocks.true_us().into(), ..Activity::default() });
        self.open.push(Arc::downgrade(&activity));
        (Connection { stream, clocks, activity }, ())
    }

    fn local_addr(&self) -> io::Result<()> {
        Ok(())
    }
}

impl Connection {
    fn poll<T>(
        &mut self,
        context: &mut Context<'_>,
        io: impl FnOnce(Pin<&mut TcpStream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        self.activity.task.register(context.waker());
        if self.activity.is_evicted.load(SeqCst) {
            return Poll::Ready(Err(io::ErrorKind::ConnectionAborted.into()));
        }
        let result = io(Pin::new(&mut self.stream), context);
        if result.is_ready() {
            self.activity.latest_us.store(self.clocks.true_us(), SeqCst);
        }
        result
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        to: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.get_mut().poll(context, |stream, context| stream.poll_read(context, to))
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
        self.get_mut().poll(context, |stream, context| stream.poll_write_vectored(context, parts))
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().stream).poll_flush(context)
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().stream).poll_shutdown(context)
    }
}
