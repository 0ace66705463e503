//! Accepts connections, and bounds them. Each kind has a quota. Together they take at most three
//! quarters of the file descriptors that the engine does not use: if that cannot open a file, it
//! takes no more writes.

use super::connection::Activity;
use super::grpc_port::tune;
use parking_lot::Mutex;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// A node raises its limit of open files to this, as far as it may.
const OPEN_FILES: u64 = 1 << 20;

/// Standard streams, listeners, and what the threads wait with.
const OWN_FILES: u64 = 20;

/// Each kind may have so many connections, however few descriptors are left.
const LEAST: u64 = 4;

/// Connections that wait until they are accepted. Beyond it, a client tries again after a second.
const BACKLOG: i32 = 4_096;

/// After an error of the listening socket.
const PAUSE: Duration = Duration::from_millis(100);

/// The kinds of connection. Peers need no quota: there are as many as members.
#[derive(Clone, Copy)]
pub enum Quota {
    /// Of gRPC and of the client library.
    Clients,
    Http,
    /// Those on the `grpc` port that have not yet said what they are.
    Strangers,
    /// Those that ask one question, such as `status`.
    Questions,
}

#[derive(Default)]
pub struct Quotas {
    open: [Arc<()>; 4],
    /// Those of HTTP and gRPC. The driver has the sessions.
    evictable: [Mutex<Vec<Weak<Activity>>>; 4],
    engine_files: AtomicU64,
}

/// One connection of a quota, until it is dropped.
#[derive(Default)]
pub struct Permit {
    _counted: Arc<()>,
}

impl Quota {
    /// Sixteenths of the free descriptors, the most that memory allows, and its name.
    fn terms(self) -> (u64, u64, &'static str) {
        match self {
            Quota::Clients => (6, 8_192, "of gRPC and the client library"),
            Quota::Http => (4, 2_048, "of HTTP"),
            Quota::Strangers => (1, 2_048, "awaiting a handshake"),
            Quota::Questions => (1, 2_048, "for admin requests"),
        }
    }
}

impl Quotas {
    fn allowed(&self, quota: Quota) -> u64 {
        let (share, most, _) = quota.terms();
        let free = limit().saturating_sub(OWN_FILES + self.engine_files.load(Relaxed));
        (free / 16 * share).clamp(LEAST, most)
    }

    fn open(&self, quota: Quota) -> usize {
        Arc::strong_count(&self.open[quota as usize]) - 1
    }

    fn excess(&self, quota: Quota) -> usize {
        self.open(quota).saturating_sub(self.allowed(quota) as usize)
    }

    pub fn take(&self, quota: Quota) -> io::Result<Permit> {
        let permit = Permit { _counted: Arc::clone(&self.open[quota as usize]) };
        if self.excess(quota) == 0 {
            return Ok(permit);
        }
        let ((_, most, name), allowed) = (quota.terms(), self.allowed(quota));
        let cause = (allowed < most).then(|| format!(" for {} open files (ulimit -n)", limit()));
        let cause = cause.unwrap_or_default();
        Err(io::Error::other(format!("too many connections{cause}; allowed: {allowed} {name}")))
    }

    pub fn may_evict(&self, quota: Quota, connection: &Arc<Activity>) {
        let mut all = self.evictable[quota as usize].lock();
        all.retain(|it| it.strong_count() > 0);
        all.push(Arc::downgrade(connection));
    }

    /// Evicts the connection that has been idle longest. False: none has been for `least_us`.
    pub fn evict(&self, quota: Quota, least_us: u64) -> bool {
        let mut all = self.evictable[quota as usize].lock();
        let open = all.iter().zip(0..).filter_map(|(it, at)| Some((it.upgrade()?, at)));
        let idlest = open.max_by_key(|(it, _)| it.idle_us());
        let idlest = idlest.filter(|(it, _)| it.idle_us() >= least_us);
        idlest.map(|(it, at)| (it.evict(), all.swap_remove(at))).is_some()
    }

    /// Evicts what a grown engine leaves no room for: idle connections, then sessions, then the
    /// others. Returns how many sessions must end.
    pub fn shed(&self, idle_us: u64) -> usize {
        let [http, clients] = [Quota::Http, Quota::Clients].map(|it| self.excess(it));
        if http + clients > 0 {
            tracing::warn!(http, clients, "closing connections: the engine needs the open files");
        }
        let of_grpc = self.evictable[Quota::Clients as usize].lock().clone();
        let of_grpc = of_grpc.iter().filter(|it| it.strong_count() > 0).count();
        let sessions = self.open(Quota::Clients).saturating_sub(of_grpc);
        let evict = |quota, count, us| (0..count).take_while(|_| self.evict(quota, us)).count();
        evict(Quota::Http, http, 0);
        let left = clients - evict(Quota::Clients, clients, idle_us);
        left - evict(Quota::Clients, left.saturating_sub(sessions), 0)
    }

    /// The engine keeps all its files open. Warns at each tenth of the limit from a half on.
    pub fn set_engine_files(&self, files: u64) {
        let (limit, before) = (limit().max(1), self.engine_files.swap(files, Relaxed));
        if 10 * files / limit > (10 * before / limit).max(4) {
            tracing::warn!(
                "the engine has {files} files, and {limit} may be open; raise `ulimit -Hn`, since \
                 at the limit it takes no more writes"
            );
        }
    }
}

pub struct Listener {
    socket: TcpListener,
}

impl Listener {
    pub fn new(socket: TcpListener) -> Listener {
        if let Err(error) = socket2::SockRef::from(&socket).listen(BACKLOG) {
            tracing::debug!("cannot raise the backlog of connections: {error}");
        }
        Listener { socket }
    }

    pub async fn accept(&mut self) -> TcpStream {
        loop {
            match self.socket.accept().await {
                Ok((stream, _)) => {
                    tune(&stream);
                    return stream;
                }
                Err(error) => {
                    note_refusal(&error);
                    tokio::time::sleep(PAUSE).await;
                }
            }
        }
    }
}

/// Logs ever fewer of them.
pub fn note_refusal(error: &io::Error) {
    static REFUSED: AtomicU64 = AtomicU64::new(0);
    let in_all = REFUSED.fetch_add(1, Relaxed) + 1;
    if in_all.is_power_of_two() {
        tracing::warn!(in_all, "refused a connection: {error}");
    }
}

pub fn raise_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let current = current.map(|it| it.max(OPEN_FILES).min(maximum.unwrap_or(u64::MAX)));
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current, maximum }) {
        tracing::debug!("cannot raise the limit of open files: {error}");
    }
}

fn limit() -> u64 {
    getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_yield_to_the_engine_but_are_never_shut_out() {
        let quotas = Quotas::default();
        let fill = |quota| Vec::from_iter(std::iter::from_fn(|| quotas.take(quota).ok()));
        for (left, allowed) in [(100, [30, 20, 5, 5]), (0, [4; 4])] {
            quotas.set_engine_files(limit() - left);
            let all = [Quota::Clients, Quota::Http, Quota::Strangers, Quota::Questions].map(fill);
            assert_eq!(all.map(|it| it.len()), allowed);
        }
    }
}
