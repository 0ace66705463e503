//! A connection of HTTP or gRPC, which the node closes if others need its room.

use crate::clocks::Clocks;
use futures_util::task::AtomicWaker;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;

pub struct Connection {
    stream: TcpStream,
    pub activity: Arc<Activity>,
}

pub struct Activity {
    clocks: Clocks,
    latest_us: AtomicU64,
    is_evicted: AtomicBool,
    task: AtomicWaker,
}

impl Activity {
    /// For how long it has neither sent nor received.
    pub fn idle_us(&self) -> u64 {
        self.clocks.true_us().saturating_sub(self.latest_us.load(SeqCst))
    }

    /// Returns false if it was evicted before.
    pub fn evict(&self) -> bool {
        let was_evicted = self.is_evicted.swap(true, SeqCst);
        self.task.wake();
        !was_evicted
    }
}

impl tonic::transport::server::Connected for Connection {
    type ConnectInfo = Arc<Activity>;

    fn connect_info(&self) -> Arc<Activity> {
        Arc::clone(&self.activity)
    }
}

impl Connection {
    pub fn new(stream: TcpStream, clocks: Clocks) -> Connection {
        let (latest_us, (is_evicted, task)) = (clocks.true_us().into(), Default::default());
        let activity = Arc::new(Activity { clocks, latest_us, is_evicted, task });
        Connection { stream, activity }
    }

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
            self.activity.latest_us.store(self.activity.clocks.true_us(), SeqCst);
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
