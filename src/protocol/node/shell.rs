//! What a shell does beside the steps: it completes commits, and tells how busy it is.

use crate::jobs::summary::journal::Sealing;
use crate::{Node, Space};
use quorate_storage::{Engine, Write};

impl Node {
    /// Makes the node keep its Merkle summary in its engine. Call it before the first step, and
    /// then [`Node::seal`] each round. `previous` is the actor of the last process, if nothing else
    /// has changed the engine since. False: what that has kept does not count, and the node builds
    /// a new summary.
    pub fn resume_journal(&mut self, engine: &dyn Engine, previous: Option<u64>) -> bool {
        self.summary.resume(engine, self.boot.actor, previous)
    }

    /// Adds the writes that must follow all saves so far, in the same commit. If that is too large,
    /// each part before the one that [ends the round](crate::ends_round) must put
    /// [`TORN`](crate::TORN), and that one must remove it.
    #[inline]
    pub fn seal(&mut self, is_last: bool, out: &mut Vec<Write>) {
        self.witnesses.seal();
        let sealing = match self.replica.space {
            Space::Enough if is_last => Sealing::Last,
            Space::Enough => Sealing::Usual,
            _ => Sealing::Least,
        };
        // After a failed load, the hashes may lack some records.
        self.summary.seal(if self.replica.read_only { Sealing::Least } else { sealing }, out);
    }

    /// Tells the node whether requests have ceased. Then its jobs may use the whole machine.
    #[inline]
    pub fn set_idle(&mut self, is_idle: bool) {
        self.jobs.is_idle = is_idle;
    }

    /// Tells the node how many requests and messages wait for its CPU. It reports them to
    /// selectors.
    #[inline]
    pub fn set_backlog(&mut self, waiting: usize) {
        self.membership.selecting.backlog = waiting;
    }

    /// Precedes [`Input::Loaded`](crate::Input::Loaded) with the time that the read took, without
    /// its wait in any queue.
    #[inline]
    pub fn set_service_us(&mut self, service_us: u64) {
        self.membership.selecting.service_us = service_us;
    }

    /// The percentage of a core for the scans of background jobs, while requests come.
    pub fn core_percent(&self) -> u32 {
        self.jobs.core_percent()
    }

    /// Whether too few members have their disks to admit this node's, so that it waits for an
    /// operator.
    pub fn awaits_admission(&self) -> bool {
        self.receiver.bootstrap().is_some_and(|it| it.needs_operator())
    }

    /// Whether a key is refused because of a possible loss.
    pub fn refuses_for_loss(&self, key: &[u8]) -> bool {
        self.loss_of(key).is_some()
    }
}
