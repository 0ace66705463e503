//! Accepts connections, and bounds them. Each kind has a quota, so a flood of one kind shuts out no
//! other one. Together they take at most three quarters of the file descriptors that the engine
//! does not use: if that cannot open a file, it takes no more writes.

use super::grpc_port::tune;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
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
    /// Those on the `grpc` port that have not yet said what they are, or ask one question.
    Strangers,
}

#[derive(Default)]
pub struct Quotas {
    open: [Arc<()>; 3],
    engine_files: AtomicU64,
}

/// One connection of a quota, until it is dropped.
#[derive(Default)]
pub struct Permit {
    _counted: Arc<()>,
}

impl Quotas {
    pub fn take(&self, quota: Quota) -> io::Result<Permit> {
        // What each may hold in memory sets the most.
        let (eighths, most, name) = match quota {
            Quota::Clients => (3, 8_192, "of gRPC and the client library"),
            Quota::Http => (2, 2_048, "of HTTP"),
            Quota::Strangers => (1, 2_048, "that have not said what they are"),
        };
        let (limit, counted) = (limit(), Arc::clone(&self.open[quota as usize]));
        let free = limit.saturating_sub(OWN_FILES + self.engine_files.load(Relaxed));
        let allowed = (free / 8 * eighths).clamp(LEAST, most);
        if Arc::strong_count(&counted) as u64 - 1 <= allowed {
            return Ok(Permit { _counted: counted });
        }
        let cause = (allowed < most).then(|| format!(" for {limit} open files (ulimit -n)"));
        let cause = cause.unwrap_or_default();
        Err(io::Error::other(format!("too many connections{cause}; allowed: {allowed} {name}")))
    }

    /// The engine keeps all its files open. Warns at each tenth of the limit from a half on.
    pub fn set_engine_files(&self, files: u64) {
        let (limit, before) = (limit().max(1), self.engine_files.swap(files, Relaxed));
        if 10 * files / limit > (10 * before / limit).max(4) {
            tracing::warn!(
                "the engine has {files} of {limit} open files; raise `ulimit -Hn`, since at the \
                 limit it takes no more writes"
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
        for (left, allowed) in [(100, [30, 20, 10]), (0, [4, 4, 4])] {
            quotas.set_engine_files(limit() - left);
            let all = [Quota::Clients, Quota::Http, Quota::Strangers].map(fill);
            assert_eq!(all.map(|it| it.len()), allowed);
        }
    }
}
