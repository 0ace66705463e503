//! Measures how long nodes take to notice that another one was killed, or is cut off, by polling
//! each of them.

use crate::cluster::http;
use quorate_strategies::NodeId;
use serde_json::Value;
use std::io::ErrorKind;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// From one request to the next, unless the answer takes longer. Where detection is measured.
pub const POLL: Duration = Duration::from_millis(5);
/// The same where it is only told beside what clients saw, and must cost next to nothing.
pub const SLOW_POLL: Duration = Duration::from_millis(50);
/// Nodes that die within this time do not observe each other's deaths.
pub const TOGETHER: Duration = Duration::from_millis(50);
/// A node that does not answer for so long is asked again.
const ANSWER_LIMIT: Duration = Duration::from_millis(500);

/// When one observer noticed one death, or the first of those that it lost by a cut.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Detection {
    /// None if it had not noticed when the watch ended.
    pub after: Option<Duration>,
    /// The time between the last answer "up" and the first answer "down". `after` is its middle.
    pub uncertainty: Duration,
}

impl Detection {
    /// Whether the observer had held the node for dead before.
    pub fn was_mistaken(&self) -> bool {
        self.after == Some(Duration::ZERO)
    }
}

/// Polls nodes that no longer hear some others, on a thread each, until all have marked one of
/// those as down or the watch ends.
#[derive(Debug)]
pub struct Watch {
    ended: Arc<AtomicBool>,
    observers: Vec<JoinHandle<Option<Detection>>>,
}

impl Watch {
    /// `observers`: where each is asked, whom it no longer hears, and whether it is timed. If not,
    /// it counts only if it notices nothing.
    pub fn start(
        lost_at: Instant,
        observers: impl Iterator<Item = (SocketAddr, Vec<NodeId>, bool)>,
        poll: Duration,
    ) -> Watch {
        let ended = Arc::new(AtomicBool::new(false));
        let observe = |(address, lost, is_timed): (SocketAddr, Vec<NodeId>, bool)| {
            let ended = Arc::clone(&ended);
            std::thread::spawn(move || {
                observe(address, &lost, lost_at, &ended, poll)
                    .filter(|it| is_timed || it.after.is_none())
            })
        };
        let observers = observers.map(observe).collect();
        Watch { ended, observers }
    }

    /// Stops polling. Observers that have not noticed yet count as such.
    pub fn end(&self) {
        self.ended.store(true, Ordering::Relaxed);
    }

    /// Waits for the threads. After [`Watch::end`] that takes one answer at most.
    pub fn finish(self) -> Vec<Detection> {
        let join = |observer: JoinHandle<Option<Detection>>| observer.join().ok()?;
        self.observers.into_iter().filter_map(join).collect()
    }
}

/// None: the observer died together with them.
fn observe(
    address: SocketAddr,
    lost: &[NodeId],
    lost_at: Instant,
    ended: &AtomicBool,
    poll: Duration,
) -> Option<Detection> {
    let (mut alive_at, mut is_first) = (lost_at, true);
    let missed = Detection { after: None, uncertainty: Duration::ZERO };
    while !ended.load(Ordering::Relaxed) {
        let asked_at = Instant::now();
        let answer = http::get(address, "/v1/status", ANSWER_LIMIT);
        if answer.as_ref().is_err_and(|it| it.kind() == ErrorKind::ConnectionRefused) {
            return (!is_first && asked_at - lost_at >= TOGETHER + poll).then_some(missed);
        }
        match answer.ok().and_then(|(_, page)| marks_as_down(&page, lost)) {
            Some(true) if is_first => {
                return Some(Detection {
                    after: Some(Duration::ZERO),
                    uncertainty: Duration::ZERO,
                });
            }
            Some(true) => {
                let uncertainty = asked_at.elapsed() + (asked_at - alive_at);
                let after = (alive_at - lost_at) + uncertainty / 2;
                return Some(Detection { after: Some(after), uncertainty });
            }
            Some(false) => alive_at = asked_at,
            None => {}
        }
        is_first = false;
        std::thread::sleep(poll.saturating_sub(asked_at.elapsed()));
    }
    Some(missed)
}

/// Whether a status page says that one of these members is down. None if it lists no members.
fn marks_as_down(page: &str, lost: &[NodeId]) -> Option<bool> {
    let status: Value = serde_json::from_str(page).ok()?;
    let members = status.get("members")?.as_array()?;
    let is_lost = |it: &&Value| it["id"].as_u64().is_some_and(|id| lost.contains(&NodeId(id)));
    Some(members.iter().filter(is_lost).any(|it| it["verdict"] == "down"))
}
