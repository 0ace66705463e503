//! A connection of HTTP or gRPC, which the node closes if it is idle and others need its room.

use crate::clocks::Clocks;
use futures_util::task::AtomicWaker;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;

/// The least time between two looks at all connections.
const SWEEP_US: u64 = 100_000;

/// All connections of HTTP and gRPC.
pub struct Watched {
    clocks: Clocks,
    /// A connection that was used within this time may wait for an answer.
    idle_us: u64,
    open: Mutex<Vec<Weak<Activity>>>,
    swept_us: AtomicU64,
}

pub struct Connection {
    stream: TcpStream,
    pub activity: Arc<Activity>,
    /// Otherwise only [`Activity::touch`] does. Clients of gRPC answer pings by themselves.
    bytes_count_as_use: bool,
}

pub struct Activity {
    clocks: Clocks,
    latest_us: AtomicU64,
    is_evicted: AtomicBool,
    task: AtomicWaker,
}

impl Activity {
    /// The connection is in use.
    pub fn touch(&self) {
        self.latest_us.store(self.clocks.true_us(), SeqCst);
    }

    pub fn idle_us(&self) -> u64 {
        self.clocks.true_us().saturating_sub(self.latest_us.load(SeqCst))
    }

    pub fn evict(&self) {
        self.is_evicted.store(true, SeqCst);
        self.task.wake();
    }
}

impl Watched {
    pub fn new(timing: &quorate_config::Timing) -> Watched {
        let idle_us =
            1_000 * (u64::from(timing.read_timeout_ms) + u64::from(timing.write_timeout_ms));
        let (open, swept_us) = Default::default();
        Watched { clocks: Clocks::start(), idle_us, open, swept_us }
    }

    pub fn add(&self, stream: TcpStream, bytes_count_as_use: bool) -> Connection {
        let (clocks, (is_evicted, task)) = (self.clocks, Default::default());
        let latest_us = clocks.true_us().into();
        let activity = Arc::new(Activity { clocks, latest_us, is_evicted, task });
        let mut open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        open.retain(|it| it.strong_count() > 0);
        open.push(Arc::downgrade(&activity));
        Connection { stream, activity, bytes_count_as_use }
    }

    pub fn is_idle(&self, activity: &Activity) -> bool {
        activity.idle_us() > self.idle_us
    }

    /// A call has found no room. Idle clients may hold it, with requests that they do not finish
    /// and responses that they do not read.
    pub fn evict_all_idle(&self) {
        let now_us = self.clocks.true_us();
        if now_us >= self.swept_us.load(SeqCst) + SWEEP_US {
            self.swept_us.store(now_us, SeqCst);
            let open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
            let idle = open.iter().filter_map(Weak::upgrade).filter(|it| self.is_idle(it));
            idle.for_each(|it| it.evict());
        }
    }
}

impl tonic::transport::server::Connected for Connection {
    type ConnectInfo = Arc<Activity>;

    fn connect_info(&self) -> Arc<Activity> {
        Arc::clone(&self.activity)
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
        if self.bytes_count_as_use && result.is_ready() {
            self.activity.touch();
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
