//! Tells each node what is wrong around it, and again before it would heal itself.

use crate::backend::cluster::Cluster;
use crate::backend::hosts::Host;
use parking_lot::{Condvar, Mutex};
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::target::Member;
use quorate_faults::{Conditions, Order};
use quorate_strategies::NodeId;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// From one order to the next. A node that was started again gets its conditions so late.
const RENEWAL: Duration = Duration::from_millis(250);
/// A node heals itself so long after the last order.
const LEASE_MS: u32 = 2_000;
const ANSWER_LIMIT: Duration = Duration::from_millis(500);

/// A thread for each node, so that one that stands still delays no other.
#[derive(Debug, Default)]
pub struct Orders {
    wanted: Arc<Wanted>,
    threads: Vec<JoinHandle<()>>,
}

#[derive(Debug, Default)]
struct Wanted {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    /// By node.
    conditions: Vec<Conditions>,
    /// By node: those of the last order that it has acknowledged.
    followed: BTreeMap<usize, Conditions>,
    ended: bool,
    /// The first answer that was not what it should be.
    refused: Option<(NodeId, String)>,
}

impl Orders {
    /// Begins to tell those of all nodes that are new.
    pub fn reach(&mut self, cluster: &Cluster) {
        let tell = |(place, &member): (usize, &Member)| {
            let wanted = Arc::clone(&self.wanted);
            let host = Arc::clone(cluster.fleet.host_of(member.id));
            std::thread::spawn(move || wanted.tell(place, &host, member))
        };
        self.threads.extend(cluster.members().enumerate().skip(self.threads.len()).map(tell));
    }

    /// Waits until every node has acknowledged its conditions, for one lease at most.
    pub(super) fn wait_until_followed(&self) {
        let some_wait = |state: &mut State| {
            let follows = |(place, wanted): (usize, &Conditions)| {
                state.followed.get(&place).map_or(wanted.are_healthy(), |it| it == wanted)
            };
            !state.conditions.iter().take(self.threads.len()).enumerate().all(follows)
        };
        let lease = Duration::from_millis(LEASE_MS.into());
        self.wanted.changed.wait_while_for(&mut self.wanted.state.lock(), some_wait, lease);
    }

    /// Replaces the conditions of all nodes.
    ///
    /// # Errors
    /// A node did not follow an earlier order.
    pub fn set(&self, conditions: Vec<Conditions>) -> Result<(), Error> {
        let mut state = self.wanted.state.lock();
        state.conditions = conditions;
        self.wanted.changed.notify_all();
        match state.refused.take() {
            None => Ok(()),
            Some((node, answer)) => {
                let what = format!("rejected a fault injection request: {answer}");
                Err(Error::Node { node, what, log: String::new() })
            }
        }
    }
}

/// Heals every node that answers.
impl Drop for Orders {
    fn drop(&mut self) {
        {
            let mut state = self.wanted.state.lock();
            state.conditions.clear();
            state.ended = true;
            self.wanted.changed.notify_all();
        }
        for thread in self.threads.drain(..) {
            // A thread that panicked has said so; its node heals itself.
            let _ = thread.join();
        }
    }
}

impl Wanted {
    fn tell(&self, place: usize, host: &Host, Member { id, http, .. }: Member) {
        let mut told = Conditions::default();
        loop {
            let (conditions, ended) = self.next(place, &told);
            if !(told.are_healthy() && conditions.are_healthy()) {
                let order = Order { lease_ms: LEASE_MS, conditions: conditions.clone() };
                let body = serde_json::to_string(&order).unwrap_or_default();
                // Without an answer the node is dead or stands still, and is told again.
                match host.http_put(http, "/v1/faults".into(), body, ANSWER_LIMIT) {
                    Err(_) => {}
                    Ok((200..300, _)) => {
                        self.state.lock().followed.insert(place, conditions.clone());
                        self.changed.notify_all();
                    }
                    Ok((_, answer)) => {
                        self.state.lock().refused.get_or_insert((id, answer));
                    }
                }
                told = conditions;
            }
            if ended {
                return;
            }
        }
    }

    /// What a node is to be told next: at once if it is news, otherwise when it is time to renew.
    fn next(&self, place: usize, told: &Conditions) -> (Conditions, bool) {
        let renewal = Instant::now() + RENEWAL;
        let mut state = self.state.lock();
        loop {
            let wanted = state.conditions.get(place).cloned().unwrap_or_default();
            let is_news = wanted != *told || state.ended;
            if is_news || self.changed.wait_until(&mut state, renewal).timed_out() {
                return (wanted, state.ended);
            }
        }
    }
}
