//! The threads that read and load streamed blocks. Beside requests, each rests after a job.

use super::scanner::{lower_priority, rest};
use super::{Queue, Storage};
use crate::inbox::{Inbound, Sender};
use crate::system::clocks::thread_cpu_us;
use parking_lot::Mutex;
use quorate_protocol::{BlockJob, BlockSizes};
use std::collections::VecDeque;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// How often a loader looks whether compaction has caught up.
const LOOK: Duration = Duration::from_millis(2);

/// A load and its rest take at most so long, unless the load alone does.
const LONGEST_TURN: Duration = Duration::from_secs(2);

/// Each job with its percentage of a core.
type Jobs = Queue<VecDeque<(BlockJob, u32)>>;

#[derive(Default)]
pub(super) struct BlockJobs {
    reads: Jobs,
    loads: Jobs,
    /// When the loaders have rested for all loads so far.
    rested: Mutex<Option<Instant>>,
}

impl BlockJobs {
    /// When the loader may go on whose load has just ended. Commits wait for the same disk, so all
    /// its time counts, and all loaders share the percentage.
    fn rest_after(&self, begun: Instant, ended: Instant, percent: u32) -> Instant {
        if percent >= 100 {
            return ended;
        }
        let turn = ((ended - begun) * 100 / percent).min(LONGEST_TURN);
        let mut rested = self.rested.lock();
        let from = rested.map_or(begun, |it| it.max(begun));
        *rested.insert(from + turn)
    }

    pub fn close(&self) {
        for jobs in [&self.reads, &self.loads] {
            jobs.state.lock().work.clear();
            jobs.close();
        }
    }
}

pub(super) fn spawn(
    storage: &Arc<Storage>,
    inbox: &Sender,
) -> std::io::Result<Vec<JoinHandle<()>>> {
    let spawn = |name: String, work: fn(&Storage, &Sender)| {
        let (storage, inbox) = (Arc::clone(storage), inbox.clone());
        thread::Builder::new().name(name).spawn(move || work(&storage, &inbox))
    };
    let loaders = (0..BlockSizes::USUAL.loaders).map(|it| spawn(format!("loader-{it}"), load));
    loaders.chain([spawn("packer".into(), read)]).collect()
}

fn read(storage: &Storage, inbox: &Sender) {
    lower_priority();
    while let Some((job, percent)) = storage.block_jobs.reads.take(VecDeque::pop_front) {
        let begun_us = thread_cpu_us();
        run(storage, inbox, job);
        thread::sleep(rest(thread_cpu_us() - begun_us, percent));
    }
}

/// It keeps its priority, because writes to its keys wait for a load.
fn load(storage: &Storage, inbox: &Sender) {
    let jobs = &storage.block_jobs.loads;
    while let Some((job, percent)) = jobs.take(VecDeque::pop_front) {
        let begun = Instant::now();
        run(storage, inbox, job);
        let rested = storage.block_jobs.rest_after(begun, Instant::now(), percent);
        let must_wait = || Instant::now() < rested || !storage.engine().is_ready_to_ingest();
        while must_wait() && !jobs.state.lock().closed {
            thread::sleep(LOOK);
        }
        let _ = inbox.blocking_send(Inbound::LoaderFree);
    }
}

fn run(storage: &Storage, inbox: &Sender, job: BlockJob) {
    let result = job.run(storage.engine(), &|error| drop(storage.report(error)));
    // The driver is gone only if the node is stopping.
    let _ = inbox.blocking_send(Inbound::Block(result));
}

impl Storage {
    /// The result comes through the inbox.
    pub fn begin_block_job(&self, job: BlockJob, percent: u32) {
        let jobs = if job.is_load() { &self.block_jobs.loads } else { &self.block_jobs.reads };
        jobs.state.lock().work.push_back((job, percent));
        jobs.wake.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loaders_take_turns_beside_requests_and_do_not_rest_otherwise() {
        let (jobs, start) = (BlockJobs::default(), Instant::now());
        let at = |ms| start + Duration::from_millis(ms);
        assert_eq!(jobs.rest_after(at(0), at(10), 20), at(50));
        assert_eq!(jobs.rest_after(at(0), at(10), 20), at(100), "after the other one's rest");
        assert_eq!(jobs.rest_after(at(50), at(60), 100), at(60));
        assert_eq!(jobs.rest_after(at(900), at(910), 20), at(950), "a pause earns nothing");
        assert_eq!(jobs.rest_after(at(1_000), at(2_000), 20), at(1_000) + LONGEST_TURN);
    }
}
