//! Which servers of a store take requests. The rule is that of our own client, so that no store
//! loses by the way it is asked: those that answer, or else those that are connected.

use parking_lot::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// A server is silent if requests wait and no reply has come for this long.
const QUIET: Duration = Duration::from_millis(200);
/// One that was silent for this long was suspended. It answers before it has caught up.
const SUSPENDED: Duration = Duration::from_millis(750);
const CATCH_UP: Duration = Duration::from_millis(300);

/// The best comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    Well,
    Silent,
    Down,
}

#[derive(Clone, Copy)]
struct Server {
    /// By the end of its last request.
    last: Standing,
    waiting: usize,
    /// Its last reply, or the beginning of the wait if that is later.
    since: Instant,
    caught_up: Instant,
}

impl Server {
    fn standing(&self, now: Instant) -> Standing {
        let is_quiet = self.waiting > 0 && now.duration_since(self.since) > QUIET;
        if is_quiet || now < self.caught_up { self.last.max(Standing::Silent) } else { self.last }
    }

    fn heard(&mut self, now: Instant) {
        if self.standing(now) == Standing::Silent && now.duration_since(self.since) > SUSPENDED {
            self.caught_up = now + CATCH_UP;
        }
        (self.last, self.since) = (Standing::Well, now);
    }
}

/// Servers are counted from 0.
pub struct Health {
    servers: Mutex<Vec<Server>>,
    turn: AtomicUsize,
}

impl Health {
    pub fn new(servers: usize) -> Health {
        let now = Instant::now();
        let server = Server { last: Standing::Well, waiting: 0, since: now, caught_up: now };
        Health { servers: Mutex::new(vec![server; servers]), turn: AtomicUsize::new(0) }
    }

    /// The usual server, unless others stand better. Those take turns.
    pub fn choose(&self, usual: usize, now: Instant) -> usize {
        let servers = self.servers.lock();
        let best = servers.iter().map(|server| server.standing(now)).min();
        let is_best = |at: &usize| Some(servers[*at].standing(now)) == best;
        if is_best(&usual) {
            return usual;
        }
        let others: Vec<usize> = (0..servers.len()).filter(is_best).collect();
        others[self.turn.fetch_add(1, Ordering::Relaxed) % others.len()]
    }

    pub fn is_avoided(&self, server: usize, now: Instant) -> bool {
        self.servers.lock()[server].standing(now) != Standing::Well
    }

    pub fn asked(&self, server: usize, now: Instant) {
        let server = &mut self.servers.lock()[server];
        if server.waiting == 0 {
            server.since = now;
        }
        server.waiting += 1;
    }

    /// What the end of a request tells of its server.
    pub fn ended(&self, server: usize, standing: Standing, now: Instant) {
        let server = &mut self.servers.lock()[server];
        match standing {
            Standing::Well => server.heard(now),
            _ => server.last = server.last.max(standing),
        }
        server.waiting -= 1;
    }

    /// A server has shown that it takes requests.
    pub fn heard(&self, server: usize, now: Instant) {
        self.servers.lock()[server].heard(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_silent_server_is_asked_only_if_the_others_are_down() {
        let (health, now) = (Health::new(3), Instant::now());
        let later = now + 2 * QUIET;
        health.asked(0, now);
        assert_eq!(health.choose(0, now + QUIET), 0);
        assert_eq!([0, 0, 2].map(|usual| health.choose(usual, later)), [1, 2, 2]);
        health.ended(0, Standing::Silent, later);
        assert!(health.is_avoided(0, later));
        for server in [1, 2] {
            health.asked(server, later);
            health.ended(server, Standing::Down, later);
        }
        assert_eq!(health.choose(1, later), 0);
        health.heard(2, later);
        assert_eq!(health.choose(0, later), 2);
    }

    #[test]
    fn a_server_that_was_suspended_gets_time_to_catch_up() {
        let (health, now) = (Health::new(2), Instant::now());
        let later = now + 2 * SUSPENDED;
        health.asked(0, now);
        health.ended(0, Standing::Well, later);
        assert_eq!([later, later + CATCH_UP].map(|at| health.choose(0, at)), [1, 0]);
    }
}
