//! A client's own timeout, in front of any store.

use super::timers::{Timer, Timers};
use quorate_api::{Failure, Reply, Request};
use quorate_client::{Route, Sink};
use quorate_experiment::settings::target::Store;
use quorate_strategies::NodeId;
use std::sync::Arc;

/// Fails each request that has no reply in time. The store is not told, and a later reply is
/// dropped.
pub struct WithTimeout {
    pub store: Arc<dyn Store>,
    pub timers: Arc<Timers>,
    pub timeout_ms: u32,
    /// The timeout that requests carry.
    pub propagated_ms: Option<u32>,
}

impl Store for WithTimeout {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        let timer = self.timers.after(u64::from(self.timeout_ms) * 1_000);
        let (maybe_done, waiting) = (!request.operation.is_read(), Arc::clone(sink));
        self.timers.set(timer, move || {
            let failure = Failure::TimedOut { acks: 0, needed: 0, maybe_done };
            waiting.complete(tag, NodeId(0), Reply::Failed(failure));
        });
        let (timers, sink) = (Arc::clone(&self.timers), Arc::clone(sink));
        let race: Arc<dyn Sink> = Arc::new(Race { timers, timer, sink });
        self.store.submit(tag, Request { timeout_ms: self.propagated_ms, ..request }, route, &race);
    }
}

/// Whichever takes the timer first, the reply or the timeout, completes the request.
struct Race {
    timers: Arc<Timers>,
    timer: Timer,
    sink: Arc<dyn Sink>,
}

impl Sink for Race {
    fn complete(&self, tag: u64, node: NodeId, reply: Reply) {
        if self.timers.cancel(self.timer) {
            self.sink.complete(tag, node, reply);
        }
    }
}
