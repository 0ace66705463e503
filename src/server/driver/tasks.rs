//! Begins the work that the node leaves to other threads, and keeps what its folder must remember.

use super::Driver;
use crate::inbox::Inbound;
use quorate_protocol::{BlockJob, Input, Placing, Task};

/// Beside requests, the reads for blocks get at least so much of a core, and the loads of the time.
const BLOCK_PERCENT: u32 = 15;

impl Driver {
    pub(super) fn begin_tasks(&mut self) {
        for task in std::mem::take(&mut self.state.output.tasks) {
            match task {
                Task::Place(placing) => self.place(placing),
                Task::Prepare(preparation) => self.prepare(preparation),
                Task::Block(job) => self.begin_block_job(job),
                Task::KeepFence => self.keep_fence(),
                Task::KeepAdmission => self.keep_admission(),
            }
        }
    }

    fn begin_block_job(&self, job: BlockJob) {
        let percent = self.node.core_percent().max(BLOCK_PERCENT);
        self.storage.begin_block_job(job, if self.serves() { percent } else { 100 });
    }

    /// If this fails, the next start finds that the engine is whole, or needs another admission.
    fn keep_admission(&self) {
        let kept = self.identity.keep_admission();
        kept.unwrap_or_else(|error| tracing::warn!("cannot note this disk's admission: {error}"));
    }

    /// Computes the placement of a coming epoch on a thread of its own.
    fn place(&mut self, placing: Placing) {
        let (inbox, here) = (self.sender.clone(), placing.clone());
        // The driver is gone only if the node is stopping.
        let run = move || drop(inbox.blocking_send(Inbound::Placed(placing.run().into())));
        if std::thread::Builder::new().name("placement".into()).spawn(run).is_err() {
            self.step(Input::Placed(here.run().into()));
        }
    }
}
