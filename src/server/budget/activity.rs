//! What the budget knows of a connection: how long it has been idle, and how to close it.

use crate::access::Remote;
use crate::system::clocks::Clocks;
use futures_util::task::AtomicWaker;
use std::sync::OnceLock;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64};
use std::task::Poll;

pub struct Activity {
    /// Identifies its slot in the budget.
    pub serial: u64,
    /// The class that it has settled as. 0: none.
    pub class: AtomicU8,
    /// Set for HTTP and gRPC, after the handshake.
    pub remote: OnceLock<Remote>,
    pub clocks: Clocks,
    pub latest_us: AtomicU64,
    pub received: AtomicU64,
    pub is_evicted: AtomicBool,
    pub task: AtomicWaker,
}

impl Activity {
    pub fn new(serial: u64, clocks: Clocks) -> Activity {
        let (class, remote, received, is_evicted, task) = Default::default();
        let latest_us = clocks.true_us().into();
        Activity { serial, class, remote, clocks, latest_us, received, is_evicted, task }
    }

    /// Ends `work` if the connection is evicted. One of HTTP or gRPC notices that by itself.
    pub async fn unless_evicted<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        let evicted = std::future::poll_fn(|context| {
            self.task.register(context.waker());
            if self.is_evicted.load(SeqCst) { Poll::Ready(()) } else { Poll::Pending }
        });
        tokio::select! {
            biased;
            () = evicted => None,
            done = work => Some(done),
        }
    }

    pub fn latest_us(&self) -> u64 {
        self.latest_us.load(SeqCst)
    }

    /// For how long it has sent nothing, and received next to nothing.
    pub fn idle_us(&self) -> u64 {
        self.clocks.true_us().saturating_sub(self.latest_us.load(SeqCst))
    }

    /// In bytes.
    pub fn received(&self) -> u64 {
        self.received.load(SeqCst)
    }

    /// Returns false if it was evicted before.
    pub fn evict(&self) -> bool {
        let was_evicted = self.is_evicted.swap(true, SeqCst);
        self.task.wake();
        !was_evicted
    }
}
