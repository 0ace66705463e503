//! State of the driver that connections read without a message to it.

use super::faults::Faults;
use quorate_strategies::NodeId;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::sync::SetOnce;

/// Why a running node is not ready.
pub const NOT_READY: &str = "too few replicas of some range are alive, or this node cannot write \
                             to its disk, still reads its data, or has left";

/// Published by the driver, read by everyone.
pub struct Shared {
    id: NodeId,
    /// Tells the nodes of this cluster from those of others.
    pub fingerprint: u64,
    /// None: this node takes no faults.
    faults: Option<Arc<Faults>>,
    /// Set once clients may send requests.
    open: SetOnce<()>,
    ready: AtomicBool,
    stopping: AtomicBool,
}

impl Shared {
    pub fn new(id: NodeId, fingerprint: u64, faults: Option<Arc<Faults>>) -> Self {
        Shared {
            id,
            fingerprint,
            faults,
            open: SetOnce::new(),
            ready: AtomicBool::new(false),
            stopping: AtomicBool::new(false),
        }
    }

    pub fn faults(&self) -> Option<&Arc<Faults>> {
        self.faults.as_ref()
    }

    /// From now on the node takes requests of clients.
    pub fn open(&self) {
        // A second call changes nothing.
        let _ = self.open.set(());
    }

    pub fn is_open(&self) -> bool {
        self.open.initialized()
    }

    /// Waits until the node takes requests of clients.
    pub async fn opened(&self) {
        self.open.wait().await;
    }

    /// Returns whether this is a change.
    pub fn set_ready(&self, ready: bool) -> bool {
        self.ready.swap(ready, Ordering::AcqRel) != ready
    }

    pub fn set_stopping(&self) {
        self.stopping.store(true, Ordering::Release);
    }

    pub fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Acquire)
    }

    pub fn id(&self) -> NodeId {
        self.id
    }

    /// Whether the node can serve every key: enough replicas are alive, it can write to its disk,
    /// has all its data, and is not stopping.
    pub fn is_ready(&self) -> bool {
        self.ready.load(Ordering::Acquire) && !self.is_stopping()
    }
}
