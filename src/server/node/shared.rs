//! State of the driver that connections read without a message to it.

use super::handle::STARTING;
use crate::system::faults::Faults;
use parking_lot::Mutex;
use quorate_api::cluster::{Agreement, Hello};
use quorate_api::keyspace::Keyspace;
use quorate_protocol::HAS_LEFT;
use quorate_strategies::NodeId;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::SetOnce;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub const SEEKING: &str = "this node has an empty folder, and has not found or founded its \
                           cluster yet; see `quorate status`";

/// Published by the driver, read by everyone.
pub struct Shared {
    pub founder: quorate_folder::Founder,
    id: NodeId,
    /// Tells the nodes of this cluster from those of others.
    fingerprint: AtomicU64,
    agreement: Mutex<Option<Agreement>>,
    /// The active ones.
    pub keyspaces: Mutex<Vec<Keyspace>>,
    /// None: this node takes no faults.
    faults: Option<Arc<Faults>>,
    /// Set once clients may send requests.
    open: SetOnce<()>,
    /// Until then a request waits for that, instead of being refused.
    listens_until: OnceLock<Instant>,
    /// Ends that wait early.
    ends_wait: CancellationToken,
    why_not_ready: Mutex<Option<&'static str>>,
    why_not_serving: Mutex<Option<&'static str>>,
    stopping: AtomicBool,
}

impl Shared {
    pub fn new(id: NodeId, fingerprint: u64, faults: Option<Arc<Faults>>) -> Self {
        Shared {
            founder: Default::default(),
            id,
            fingerprint: fingerprint.into(),
            listens_until: OnceLock::new(),
            ends_wait: CancellationToken::new(),
            agreement: Mutex::default(),
            keyspaces: Mutex::default(),
            faults,
            open: SetOnce::new(),
            why_not_ready: Mutex::new(Some(STARTING)),
            why_not_serving: Mutex::new(Some(STARTING)),
            stopping: AtomicBool::new(false),
        }
    }

    pub fn fingerprint(&self) -> u64 {
        self.fingerprint.load(Ordering::Relaxed)
    }

    pub fn set_fingerprint(&self, fingerprint: u64) {
        self.fingerprint.store(fingerprint, Ordering::Relaxed);
    }

    /// Clients of a new cluster must not fail only because it listens for an existing one first.
    pub fn hold_requests(&self, longest: Duration) {
        self.listens_until.get_or_init(|| Instant::now() + longest);
    }

    /// The cluster exists, so clients should turn to its other members.
    pub fn release_requests(&self) {
        self.ends_wait.cancel();
    }

    pub fn holds_requests(&self) -> bool {
        !self.is_open()
            && !self.ends_wait.is_cancelled()
            && self.listens_until.get().is_some_and(|until| Instant::now() < *until)
    }

    /// Like [`Self::is_open`], after waiting while the node holds requests.
    pub async fn admits(&self) -> bool {
        if let Some(until) = self.listens_until.get().filter(|_| !self.is_open()) {
            let opened = self.ends_wait.run_until_cancelled(self.opened());
            let _ = Box::pin(tokio::time::timeout_at(*until, opened)).await;
        }
        self.is_open()
    }

    pub fn set_agreement(&self, agreement: Option<Agreement>) {
        *self.agreement.lock() = agreement;
    }

    pub fn hello(&self) -> Hello {
        Hello::new(self.agreement.lock().clone())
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

    /// Why it takes no requests yet.
    pub fn why_closed(&self) -> String {
        match self.why_not_ready() {
            None | Some(STARTING) => STARTING.to_string(),
            Some(why @ (HAS_LEFT | SEEKING)) => why.to_string(),
            Some(why) => format!("{STARTING} and has its data ({why}); see `quorate status`"),
        }
    }

    /// Waits until the node takes requests of clients.
    pub async fn opened(&self) {
        self.open.wait().await;
    }

    /// Logs a change. For the laboratory, `ready` ends a move of data.
    pub fn set_ready(&self, why_not: Option<&'static str>) {
        let before = std::mem::replace(&mut *self.why_not_ready.lock(), why_not);
        match why_not {
            _ if why_not == before => {}
            None => tracing::info!("ready"),
            Some(why) if self.is_open() => tracing::warn!("not ready: {why}"),
            Some(_) => {}
        }
    }

    pub fn set_serving(&self, why_not: Option<&'static str>) {
        *self.why_not_serving.lock() = why_not;
    }

    /// None: load balancers should send requests here, though some keys may lack their quorum.
    pub fn why_not_serving(&self) -> Option<&'static str> {
        if self.is_stopping() { Some("stopping") } else { *self.why_not_serving.lock() }
    }

    pub fn set_stopping(&self) {
        self.stopping.store(true, Ordering::Release);
    }

    pub fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Acquire)
    }

    pub fn of(self, founder: quorate_folder::Founder) -> Self {
        Shared { founder, ..self }
    }

    pub fn id(&self) -> NodeId {
        self.id
    }

    /// None: the node can serve every key.
    pub fn why_not_ready(&self) -> Option<&'static str> {
        if self.is_stopping() { Some("stopping") } else { *self.why_not_ready.lock() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_has_left_does_not_ask_clients_to_wait() {
        let shared = Shared::new(NodeId(1), 0, None);
        assert_eq!(shared.why_closed(), STARTING);
        shared.set_ready(Some(HAS_LEFT));
        assert_eq!(shared.why_closed(), HAS_LEFT);
    }
}
