//! The open calls of HTTP and gRPC. If their room is used up, it is taken from clients that hold it
//! with requests that they do not finish, responses that they do not read, or unused sessions.

use super::{Activity, HTTP2_STREAM_BYTES, Memory, ROOMS, Room, SMALL_BYTES};
use crate::access::{Caller, Denied};
use crate::system::clocks::Clocks;
use parking_lot::Mutex;
use slab::Slab;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

/// The least time between two looks at all calls.
const SWEEP_US: u64 = 100_000;

pub struct Calls {
    pub memory: Arc<Memory>,
    clocks: Clocks,
    /// How long a client may keep the node waiting while others need its room.
    pub patience_us: u64,
    open: Mutex<Slab<Arc<Call>>>,
    /// For each [`Room`].
    swept_us: [AtomicU64; ROOMS],
    evicted: AtomicU64,
}

pub struct Call {
    /// When the head of its request was read, on the node's monotonic clock.
    pub begun_us: u64,
    clocks: Clocks,
    pub connection: Option<Arc<Activity>>,
    caller: OnceLock<Arc<Caller>>,
    /// Since when the node has waited for the client. `u64::MAX`: the client waits for the node.
    waits_since_us: AtomicU64,
    is_large: AtomicBool,
    /// What its connection had received before the frames that wait for it. `u64::MAX`: none do.
    behind_since: AtomicU64,
}

/// Keeps a call in the list.
pub struct Listed(Arc<Calls>, usize);

impl Call {
    pub fn set_caller(&self, caller: Arc<Caller>) {
        self.caller.get_or_init(|| caller);
    }

    /// Fails on routes that are open to anyone, so those cannot reach a key.
    pub fn caller(&self) -> Result<&Arc<Caller>, Denied> {
        self.caller.get().ok_or(Denied::Unauthenticated("this route has no access to data"))
    }

    pub fn waits_for_the_client(&self) {
        self.waits_since_us.store(self.clocks.true_us(), Relaxed);
    }

    pub fn waits_for_the_node(&self) {
        self.waits_since_us.store(u64::MAX, Relaxed);
    }

    /// Whether frames may wait for it from now on. Earlier ones are taken to be read.
    pub fn set_behind(&self, is_behind: bool) {
        let connection = self.connection.as_ref().filter(|_| is_behind);
        self.behind_since.store(connection.map_or(u64::MAX, |it| it.received()), Relaxed);
    }

    /// It has a body or a message of this size.
    pub fn has_body(&self, bytes: usize) {
        self.is_large.fetch_or(bytes > SMALL_BYTES, Relaxed);
    }
}

impl Calls {
    pub fn new(clocks: Clocks, timing: &quorate_config::Timing, memory: Arc<Memory>) -> Calls {
        let patience_us =
            1_000 * (u64::from(timing.read_timeout_ms) + u64::from(timing.write_timeout_ms));
        let (open, swept_us, evicted) = Default::default();
        Calls { memory, clocks, patience_us, open, swept_us, evicted }
    }

    pub fn add(self: &Arc<Self>, connection: Option<Arc<Activity>>) -> (Arc<Call>, Listed) {
        let (clocks, is_large) = (self.clocks, AtomicBool::new(false));
        let (begun_us, waits_since_us) = (clocks.now().mono_us, clocks.true_us().into());
        let behind_since = u64::MAX.into();
        let call = Arc::new(Call {
            begun_us,
            clocks,
            connection,
            caller: OnceLock::new(),
            waits_since_us,
            is_large,
            behind_since,
        });
        let place = self.open.lock().insert(Arc::clone(&call));
        (call, Listed(Arc::clone(self), place))
    }

    /// A frame that waits for its call keeps the whole buffer that it was read into, so all that
    /// the connection has received since may be in memory. Returns that, less the calls' own room.
    pub fn backlog(&self, connection: &Arc<Activity>) -> usize {
        let (mut since, mut room) = (u64::MAX, 0);
        for (_, call) in self.open.lock().iter() {
            if call.connection.as_ref().is_some_and(|it| Arc::ptr_eq(it, connection)) {
                since = since.min(call.behind_since.load(Relaxed));
                room += u64::from(HTTP2_STREAM_BYTES);
            }
        }
        connection.received().saturating_sub(since).saturating_sub(room) as usize
    }

    /// Closes the connections of the calls that have held such room for too long.
    pub fn evict(&self, room: Room) {
        let (now_us, swept_us) = (self.clocks.true_us(), &self.swept_us[room as usize]);
        if now_us < swept_us.load(Relaxed) + SWEEP_US {
            return;
        }
        swept_us.store(now_us, Relaxed);
        for (_, call) in self.open.lock().iter() {
            let holds_it = match room {
                Room::Calls | Room::Reserve => true,
                Room::Sessions | Room::Redis => false,
                Room::LargeBodies => call.is_large.load(Relaxed),
                Room::Backlogs => call.behind_since.load(Relaxed) < u64::MAX,
            };
            if holds_it
                && now_us.saturating_sub(call.waits_since_us.load(Relaxed)) > self.patience_us
                && call.connection.as_ref().is_some_and(|it| it.evict())
                && let in_all = self.evicted.fetch_add(1, Relaxed) + 1
                && in_all.is_power_of_two()
            {
                tracing::warn!(in_all, "closed a connection: its stalled calls block others");
            }
        }
    }
}

impl Drop for Listed {
    fn drop(&mut self) {
        self.0.open.lock().try_remove(self.1);
    }
}
