//! Sends a number of requests, some at a time, and repeats those that fail.
//!
//! A failure that may pass, such as throttling, is repeated with a growing, random pause, for as
//! long as any request succeeds. Pauses count in rounds of [`Batch::retry_failed`], so that they
//! also work in virtual time.

use parking_lot::Mutex;
use quorate_api::{Failure, Reply, Request};
use quorate_client::{Route, Sink};
use quorate_experiment::common::seeds::mix;
use quorate_experiment::settings::target::Store;
use quorate_strategies::NodeId;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

/// Requests in flight.
const OUTSTANDING: u64 = 128;
/// A request that is rejected this often ends the batch.
const ATTEMPTS: u32 = 30;
/// So many rounds after a failure, without a success since, end it, too. That is 30 s.
const PATIENCE: u64 = 300;
/// The longest pause is 2 to this power, in rounds.
const DOUBLINGS: u32 = 6;
/// How often the progress is checked.
const POLL: Duration = Duration::from_millis(20);
/// Failed requests are sent again after so many polls.
pub(crate) const RETRY_POLLS: u32 = 5;

/// What a batch consists of.
pub trait Requests: Send + Sync + 'static {
    fn count(&self) -> u64;
    /// The request with this number, from 0.
    fn request(&self, number: u64) -> (Request, Route);
    /// Its answer, which is no failure.
    fn answered(&self, number: u64, reply: Reply);
}

/// Each answer sends the next request; failed ones wait for [`Batch::retry_failed`].
pub struct Batch<R> {
    store: Arc<dyn Store>,
    pub requests: R,
    /// The first request that was not yet sent.
    next: AtomicU64,
    answered: AtomicU64,
    failed: Mutex<Failed>,
    own: Weak<Batch<R>>,
}

#[derive(Default)]
struct Failed {
    round: u64,
    /// The tags of requests to send again, with the round for that and their last failure.
    waiting: Vec<(u64, u64, Failure)>,
    /// The round of the first failure since the last success, and the successes until then.
    stalled: Option<(u64, u64)>,
}

fn may_pass(failure: &Failure) -> bool {
    use Failure::{Invalid, Refused, RejectedByResolver};
    !matches!(failure, Invalid(_) | Refused { .. } | RejectedByResolver(_))
}

impl<R: Requests> Batch<R> {
    /// Sends the first requests.
    pub fn begin(store: Arc<dyn Store>, requests: R) -> Arc<Batch<R>> {
        let batch = Arc::new_cyclic(|own| Batch {
            store,
            requests,
            next: AtomicU64::new(0),
            answered: AtomicU64::new(0),
            failed: Mutex::default(),
            own: own.clone(),
        });
        (0..OUTSTANDING).for_each(|_| batch.next());
        batch
    }

    /// Returns when all requests are answered. `watch` is told how many are; when it returns false
    /// the batch ends early with `Ok(false)`.
    ///
    /// # Errors
    /// The message of a request that fails again and again.
    pub fn wait(&self, watch: &mut dyn FnMut(u64) -> bool) -> Result<bool, String> {
        for poll in 1_u32.. {
            if !watch(self.answered()) {
                return Ok(false);
            }
            if self.is_complete() {
                break;
            }
            std::thread::sleep(POLL);
            if poll.is_multiple_of(RETRY_POLLS) {
                self.retry_failed()?;
            }
        }
        Ok(true)
    }

    pub fn answered(&self) -> u64 {
        self.answered.load(Ordering::Acquire)
    }

    pub fn is_complete(&self) -> bool {
        self.answered() == self.requests.count()
    }

    fn next(&self) {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        if number < self.requests.count() {
            self.send(number, 1);
        }
    }

    /// The tag holds the number of the request and, in its top byte, that of the attempt.
    fn send(&self, number: u64, attempt: u32) {
        let (request, route) = self.requests.request(number);
        if let Some(own) = self.own.upgrade() {
            let sink: Arc<dyn Sink> = own;
            self.store.submit(u64::from(attempt) << 56 | number, request, route, &sink);
        }
    }

    /// Sends those failed requests again whose pause is over.
    pub fn retry_failed(&self) -> Result<(), String> {
        let (mut failed, answered) = (self.failed.lock(), self.answered());
        failed.round += 1;
        let round = failed.round;
        let Some(last) = failed.waiting.last().map(|it| it.2.clone()) else { return Ok(()) };
        failed.stalled.take_if(|it| it.1 != answered);
        if round - failed.stalled.get_or_insert((round, answered)).0 >= PATIENCE {
            let count = self.requests.count();
            return Err(format!("no progress after {answered} of {count} requests: {last}"));
        }
        let due = Vec::from_iter(failed.waiting.extract_if(.., |it| it.1 <= round));
        drop(failed);
        for (tag, _, failure) in due {
            let (number, attempt) = (number(tag), attempt(tag));
            if attempt == ATTEMPTS && !may_pass(&failure) {
                return Err(format!(
                    "request {number} failed {ATTEMPTS} times; last error: {failure}"
                ));
            }
            // Failures that may pass never add up to a rejection.
            let most = if may_pass(&failure) { DOUBLINGS + 1 } else { ATTEMPTS };
            self.send(number, (attempt + 1).min(most));
        }
        Ok(())
    }
}

fn attempt(tag: u64) -> u32 {
    (tag >> 56) as u32
}

fn number(tag: u64) -> u64 {
    tag & ((1 << 56) - 1)
}

impl<R: Requests> Sink for Batch<R> {
    fn complete(&self, tag: u64, _: NodeId, reply: Reply) {
        match reply {
            Reply::Failed(failure) => {
                let doublings = if may_pass(&failure) { attempt(tag) - 1 } else { 0 };
                let mut failed = self.failed.lock();
                let due =
                    failed.round + 1 + mix(failed.round, tag) % (1 << doublings.min(DOUBLINGS));
                failed.waiting.push((tag, due, failure));
            }
            reply => {
                self.requests.answered(number(tag), reply);
                self.answered.fetch_add(1, Ordering::Release);
                self.next();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::generator::records::Records;
    use bytes::Bytes;
    use quorate_config::Replication;
    use quorate_workloads::Workload;
    use std::collections::BTreeMap;

    /// Answers on another thread; fails the first `failures` requests.
    struct Flaky {
        failures: AtomicU64,
        seen: Mutex<BTreeMap<Bytes, u32>>,
    }

    impl Store for Flaky {
        fn submit(&self, tag: u64, request: Request, _: Route, sink: &Arc<dyn Sink>) {
            let sink = Arc::clone(sink);
            let left = self.failures.load(Ordering::Relaxed);
            self.failures.store(left.saturating_sub(1), Ordering::Relaxed);
            let reply = if left > 0 {
                Reply::Failed(Failure::Overloaded { what: "queue".into() })
            } else {
                *self.seen.lock().entry(request.key).or_insert(0) += 1;
                Reply::Written { context: Bytes::new(), stand_ins: 0 }
            };
            std::thread::spawn(move || sink.complete(tag, NodeId(1), reply));
        }
    }

    fn records(records: u64) -> Records {
        let (workload, replication) = (Workload::default(), Replication::default());
        let (counts, tokens) = Default::default();
        Records { workload, records, seed: 1, replication, counts, timeout_ms: 1_000, tokens }
    }

    fn load(failures: u64, count: u64) -> (Result<bool, String>, usize) {
        let flaky = Flaky { failures: AtomicU64::new(failures), seen: Mutex::default() };
        let flaky = Arc::new(flaky);
        let records = records(count);
        let outcome = Batch::begin(flaky.clone(), records).wait(&mut |_| true);
        let seen = flaky.seen.lock();
        assert!(seen.values().all(|times| *times == 1));
        (outcome, seen.len())
    }

    #[test]
    fn every_record_is_written_once_though_some_fail_at_first() {
        assert_eq!(load(0, 300), (Ok(true), 300));
        assert_eq!(load(150, 300), (Ok(true), 300));
    }

    /// Keeps the tags of requests, for the test to answer.
    #[derive(Default)]
    struct Queue(Mutex<Vec<u64>>);

    impl Store for Queue {
        fn submit(&self, tag: u64, _: Request, _: Route, _: &Arc<dyn Sink>) {
            self.0.lock().push(tag);
        }
    }

    /// The rounds and the requests that 2,000 records take, if `quota` succeed in each round.
    fn throttled(quota: usize, failure: &Failure) -> Result<(usize, usize), String> {
        let (queue, mut rounds, mut sent) = (Arc::new(Queue::default()), 0, 0);
        let batch = Batch::begin(queue.clone(), records(2_000));
        while !batch.is_complete() {
            for (at, tag) in std::iter::from_fn(|| queue.0.lock().pop()).enumerate() {
                let written = Reply::Written { context: Bytes::new(), stand_ins: 0 };
                let reply = if at < quota { written } else { Reply::Failed(failure.clone()) };
                batch.complete(tag, NodeId(1), reply);
                sent += 1;
            }
            batch.retry_failed()?;
            rounds += 1;
        }
        Ok((rounds, sent))
    }

    #[test]
    fn throttling_slows_a_batch_and_only_a_standstill_ends_it() {
        let busy = Failure::Overloaded { what: "queue".into() };
        let (rounds, sent) = throttled(2, &busy).unwrap();
        assert!(rounds < 1_200 && sent < 12_000, "{rounds} {sent}");
        let message = "no progress after 0 of 2000 requests: overloaded: queue; retry later";
        assert_eq!(throttled(0, &busy).unwrap_err(), message);
    }

    #[test]
    fn a_request_that_is_always_rejected_ends_the_batch() {
        let message = throttled(2, &Failure::Invalid("too long".into())).unwrap_err();
        assert!(message.ends_with("failed 30 times; last error: invalid request: too long"));
    }

    #[test]
    fn the_watcher_can_end_it() {
        let flaky = Arc::new(Flaky { failures: AtomicU64::new(0), seen: Mutex::default() });
        let records = records(1_000);
        assert_eq!(Batch::begin(flaky, records).wait(&mut |_| false), Ok(false));
    }
}
