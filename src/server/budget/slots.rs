//! The connection budget of all ports: `limits.connections`, or three quarters of the file
//! descriptors that the engine leaves, whichever is less.
//!
//! A new connection always gets a slot, if need be that of the oldest other new one. It settles at
//! its first authorized request, and settled connections cannot fill the budget. Probes never
//! settle and peers leave the budget, so both get in however many clients there are.

use super::Activity;
use crate::access::Denied;
use crate::system::clocks::Clocks;
use crate::system::files::file_limit;
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Standard streams, listeners, and what the threads wait with.
const OWN_FILES: u64 = 20;
/// Its poll and its waker.
const FILES_PER_IO_THREAD: u64 = 2;

/// The budget, however few descriptors are left.
const LEAST: usize = 24;

/// What a connection settles as. The value is the eighths of the budget that it must leave free.
#[derive(Clone, Copy)]
pub enum Class {
    /// Status, metrics and admin requests.
    Operator = 1,
    Client = 2,
}

pub struct Slots {
    most: usize,
    own_files: u64,
    clocks: Clocks,
    /// After this time an idle connection yields to another.
    patience_us: u64,
    engine_files: AtomicU64,
    open: Arc<Mutex<Open>>,
}

/// Connections by their serial numbers.
#[derive(Default)]
struct Open {
    serial: u64,
    new: BTreeMap<u64, Arc<Activity>>,
    settled: BTreeMap<u64, Arc<Activity>>,
    /// Settled too, but only the driver can close them.
    sessions: BTreeSet<u64>,
}

/// A slot, until it is dropped.
#[derive(Default)]
pub struct Permit {
    open: Arc<Mutex<Open>>,
    serial: u64,
}

impl Open {
    fn taken(&self) -> usize {
        self.settled.len() + self.sessions.len()
    }

    fn count(&self) -> usize {
        self.taken() + self.new.len()
    }

    fn remove(&mut self, serial: u64) {
        self.new.remove(&serial);
        self.settled.remove(&serial);
        self.sessions.remove(&serial);
    }

    /// Closes the oldest new connections until there are at most `most` of all kinds.
    fn trim(&mut self, most: usize) {
        while self.count() > most
            && let Some((_, oldest)) = self.new.pop_first()
        {
            oldest.evict();
        }
    }

    /// Closes the connection that has been idle longest, if that is at least `least_us`.
    fn evict_idle(&mut self, least_us: u64) -> bool {
        let idlest = self.settled.values().min_by_key(|it| it.latest_us());
        let Some(idlest) = idlest.filter(|it| it.idle_us() >= least_us) else { return false };
        idlest.evict();
        self.remove(idlest.serial);
        true
    }
}

impl Slots {
    pub fn new(most: usize, io_threads: usize, clocks: Clocks, patience_us: u64) -> Slots {
        let own_files = OWN_FILES + FILES_PER_IO_THREAD * io_threads as u64;
        Slots { most, own_files, clocks, patience_us, engine_files: 0.into(), open: Arc::default() }
    }

    fn total(&self) -> usize {
        let free = file_limit().saturating_sub(self.own_files + self.engine_files.load(Relaxed));
        ((free / 4 * 3).min(self.most as u64) as usize).max(LEAST)
    }

    fn allowed(&self, class: Class) -> usize {
        self.total() * (8 - class as usize) / 8
    }

    fn note_full(&self, allowed: usize) -> Denied {
        let cause = match self.total() < self.most {
            true => format!("{} open files (ulimit -n)", file_limit()),
            false => "`limits.connections`".to_string(),
        };
        let full = Denied::Full(format!("too many connections for {cause}; allowed: {allowed}"));
        note_refusal(&full);
        full
    }

    /// Gives a new connection a slot.
    pub fn admit(&self) -> (Permit, Arc<Activity>) {
        let (total, mut open) = (self.total(), self.open.lock());
        if open.count() >= total {
            self.note_full(total);
            open.trim(total - 1);
        }
        open.serial += 1;
        let serial = open.serial;
        let activity = Arc::new(Activity::new(serial, self.clocks));
        open.new.insert(serial, Arc::clone(&activity));
        (Permit { open: Arc::clone(&self.open), serial }, activity)
    }

    /// Between two accepts. If the budget is full, lets evicted connections close, and gives the
    /// others of a burst their turn before they are the oldest.
    pub async fn pace(&self) {
        if self.open.lock().count() >= self.total() {
            tokio::task::yield_now().await;
        }
    }

    /// Protects a connection from new ones. One that is refused counts as new again.
    pub fn settle(&self, connection: &Activity, class: Class) -> Result<(), Denied> {
        if connection.class.load(Relaxed) >= class as u8 {
            return Ok(());
        }
        let (allowed, serial, mut open) =
            (self.allowed(class), connection.serial, self.open.lock());
        let own = open.new.remove(&serial).or_else(|| open.settled.remove(&serial));
        let own = own.ok_or_else(|| Denied::Full("the connection was closed".to_string()))?;
        while open.taken() >= allowed {
            if !open.evict_idle(self.patience_us) {
                connection.class.store(0, Relaxed);
                open.new.insert(serial, own);
                return Err(self.note_full(allowed));
            }
        }
        connection.class.store(class as u8, Relaxed);
        open.settled.insert(serial, own);
        Ok(())
    }

    /// A slot for one end of the socket pair behind a gRPC session.
    pub fn for_session(&self) -> Result<Permit, Denied> {
        let (permit, activity) = self.admit();
        self.settle(&activity, Class::Client).map(|()| permit.into_session())
    }

    /// Closes what a grown engine leaves no room for: idle connections, then sessions, then the
    /// others. Returns how many sessions must end.
    pub fn shed(&self) -> usize {
        let (total, mut open) = (self.total(), self.open.lock());
        let mut sessions = 0;
        if open.taken() > self.allowed(Class::Operator) {
            tracing::warn!("closing connections: the engine needs the open files");
            let allowed = self.allowed(Class::Client);
            while open.taken() > allowed && open.evict_idle(self.patience_us) {}
            sessions = open.taken().saturating_sub(allowed).min(open.sessions.len());
            while open.taken() > allowed + sessions && open.evict_idle(0) {}
        }
        open.trim(total + sessions);
        sessions
    }

    /// The engine keeps all its files open. Warns at each tenth of the limit from a half on.
    pub fn set_engine_files(&self, files: u64) {
        let (limit, before) = (file_limit().max(1), self.engine_files.swap(files, Relaxed));
        if 10 * files / limit > (10 * before / limit).max(4) {
            tracing::warn!(
                "the engine has {files} files, and {limit} may be open; raise `ulimit -Hn`, since \
                 at the limit it takes no more writes"
            );
        }
    }
}

impl Permit {
    /// The connection passes to the driver.
    pub fn into_session(self) -> Permit {
        let mut open = self.open.lock();
        open.remove(self.serial);
        open.sessions.insert(self.serial);
        drop(open);
        self
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.open.lock().remove(self.serial);
    }
}

/// Logs ever fewer of the refused connections.
pub fn note_refusal(error: &dyn std::fmt::Display) {
    static REFUSED: AtomicU64 = AtomicU64::new(0);
    let in_all = REFUSED.fetch_add(1, Relaxed) + 1;
    if in_all.is_power_of_two() {
        tracing::warn!(in_all, "refused a connection: {error}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settled(slots: &Slots, class: Class) -> Option<(Permit, Arc<Activity>)> {
        Some(slots.admit()).filter(|(_, activity)| slots.settle(activity, class).is_ok())
    }

    /// Ends them, and counts those that were still open.
    fn survivors(all: Vec<(Permit, Arc<Activity>)>) -> usize {
        all.iter().filter(|(_, activity)| activity.evict()).count()
    }

    #[test]
    fn connections_yield_to_the_engine_but_are_never_shut_out() {
        let slots = Slots::new(80, 0, Clocks::start(), u64::MAX);
        let fill = |class| Vec::from_iter(std::iter::from_fn(|| settled(&slots, class)));
        for (left, allowed) in [(200, [60, 10, 10]), (100, [45, 7, 8]), (0, [18, 3, 3])] {
            slots.set_engine_files(file_limit() - left);
            let (clients, operators) = (fill(Class::Client), fill(Class::Operator));
            let new = Vec::from_iter((0..99).map(|_| slots.admit()));
            assert_eq!([clients, operators, new].map(survivors), allowed);
        }
    }

    #[test]
    fn idle_connections_yield_to_clients_and_sessions_only_to_the_engine() {
        let slots = Slots::new(80, 0, Clocks::start(), 0);
        let idle = Vec::from_iter((0..99).filter_map(|_| settled(&slots, Class::Client)));
        let sessions = Vec::from_iter(std::iter::from_fn(|| slots.for_session().ok()));
        assert_eq!((idle.len(), survivors(idle), sessions.len(), slots.shed()), (99, 0, 60, 0));
        slots.set_engine_files(file_limit());
        assert_eq!(slots.shed(), 60 - 18);
    }
}
