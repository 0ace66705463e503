//! The thread that reads for background jobs. Each step of a job begins with a scan, so a rest here
//! also limits the job's work on the event loop, on the disk and on its peers.

use super::{Range, Storage};
use crate::inbox::{Inbound, Sender};
use crate::system::clocks::thread_cpu_us;
use quorate_protocol::Ticket;
use std::collections::VecDeque;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::Duration;

/// Beside a busy thread, this leaves about a tenth of a core. So a job ends under any load.
const NICE: i32 = 10;

/// A peer that waits for its page much longer asks again.
const LONGEST_REST_US: u64 = 50_000;

pub struct BackgroundScan {
    pub ticket: Ticket,
    pub range: Range,
    /// Of a core. Waiting for the disk does not count.
    pub percent: u32,
}

pub(super) fn spawn(storage: Arc<Storage>, inbox: Sender) -> std::io::Result<JoinHandle<()>> {
    thread::Builder::new().name("scanner".into()).spawn(move || run(&storage, &inbox))
}

pub(super) fn lower_priority() {
    if let Err(error) = quorate_platform::set_thread_nice(NICE) {
        tracing::debug!(%error, "cannot lower the priority of a background thread");
    }
}

fn run(storage: &Storage, inbox: &Sender) {
    lower_priority();
    while let Some(scan) = storage.background_scans.take(VecDeque::pop_front) {
        let begun_us = thread_cpu_us();
        let result = scan.range.read(storage.engine()).map_err(|error| storage.report(error));
        let _ = inbox.blocking_send(Inbound::Scanned { ticket: scan.ticket, result });
        thread::sleep(rest(thread_cpu_us() - begun_us, scan.percent));
    }
}

pub(super) fn rest(worked_us: u64, percent: u32) -> Duration {
    let rest_us = (worked_us * 100 / u64::from(percent)).saturating_sub(worked_us);
    Duration::from_micros(rest_us.min(LONGEST_REST_US))
}

impl Storage {
    /// Like [`Self::scan`], but it yields to all other work.
    pub fn scan_in_background(&self, scan: BackgroundScan) {
        self.background_scans.state.lock().work.push_back(scan);
        self.background_scans.wake.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rest_leaves_the_scanner_its_share_and_is_bounded() {
        let rests = [(400, 10), (400, 50), (400, 100), (100_000, 10)];
        let rests = rests.map(|(worked_us, percent)| rest(worked_us, percent).as_micros());
        assert_eq!(rests, [3_600, 400, 0, 50_000]);
    }
}
