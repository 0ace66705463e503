//! The records before a trial: each one is written once, and acknowledged by all its replicas.

use super::batch::Requests;
use super::in_flight::put;
use super::{Tokens, level_for};
use quorate_api::{Level, Reply, Request};
use quorate_client::Route;
use quorate_config::Replication;
use quorate_workloads::Workload;

/// A record whose outcome is unknown is written again: the value is the same, so only a strategy
/// that keeps siblings can tell.
pub struct Records {
    pub workload: Workload,
    pub records: u64,
    pub seed: u64,
    pub replication: Replication,
    /// Whether they are counters: each begins at 1.
    pub counts: bool,
    pub timeout_ms: u32,
    pub tokens: Tokens,
}

impl Requests for Records {
    fn count(&self) -> u64 {
        self.records
    }

    fn request(&self, number: u64) -> (Request, Route) {
        let (key, value) = self.workload.record(self.seed, number);
        let level = level_for(&key, &self.replication, Level::All);
        let request = Request {
            key,
            operation: put(value, None, self.counts),
            level,
            context: None,
            timeout_ms: Some(self.timeout_ms),
            sloppy: None,
        };
        (request, Route::Replica)
    }

    fn answered(&self, number: u64, reply: Reply) {
        self.tokens.remember(number, &reply);
    }
}
