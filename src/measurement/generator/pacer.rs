//! Keeps the schedule of an open loop: sends each operation when it is due.

use super::in_flight::InFlight;
use super::{CATCH_UP, PACE};
use quorate_report::record::{Latencies, latencies};
use quorate_workloads::Schedule;
use std::sync::Arc;
use std::time::Duration;

/// The kernel may delay a sleep by this much, 50 µs unless it is told otherwise.
pub(super) const SLACK_NS: u64 = 1_000;
/// How often the time is checked while no slot is free.
const FULL: Duration = Duration::from_millis(20);

/// How well the schedule was kept.
#[derive(Clone, Debug)]
pub struct PacerStats {
    /// From the intended start to the send, of the operations of the measured phase.
    pub lag: Latencies,
    /// Operations whose intended start lies in the measured phase.
    pub due: u64,
    /// Of those, the ones that were never sent.
    pub unsent: u64,
}

impl Default for PacerStats {
    fn default() -> Self {
        PacerStats { lag: latencies(), due: 0, unsent: 0 }
    }
}

impl PacerStats {
    /// Counts an operation of the measured phase that was sent.
    pub fn sent(&mut self, due_ns: u64, sent_ns: u64) {
        self.due += 1;
        self.lag.saturating_record((sent_ns.saturating_sub(due_ns) / 1_000).max(1));
    }
}

/// Runs on a thread of its own.
pub struct Pacer {
    in_flight: Arc<InFlight>,
    schedule: Schedule,
    free: Vec<u32>,
    paced: PacerStats,
}

impl Pacer {
    pub fn new(in_flight: Arc<InFlight>, schedule: Schedule) -> Pacer {
        Pacer { in_flight, schedule, free: Vec::new(), paced: PacerStats::default() }
    }

    /// Sends until the measured phase has ended and all that was due in it is sent or given up.
    pub fn run(mut self) -> PacerStats {
        // Without it a sleep is up to 50 µs longer; a kernel that refuses makes the lag so much
        // worse.
        quorate_platform::set_timer_slack(SLACK_NS);
        let mut due_ns = self.in_flight.next_due_ns(&mut self.schedule);
        loop {
            let now_ns = self.in_flight.now_ns();
            if due_ns >= self.in_flight.end_ns() {
                return self.paced;
            }
            if due_ns > now_ns {
                let pause = Duration::from_nanos(due_ns - now_ns).max(PACE);
                std::thread::sleep(pause.min(Duration::from_millis(20)));
                continue;
            }
            let Some(slot) = self.free_slot() else {
                return self.give_up(due_ns);
            };
            let sent_ns = self.in_flight.send_next(slot, due_ns);
            if due_ns >= self.in_flight.warm_up_ns() {
                self.paced.sent(due_ns, sent_ns);
            }
            due_ns = self.in_flight.next_due_ns(&mut self.schedule);
        }
    }

    /// Waits for a free slot. None when the time to catch up is over.
    fn free_slot(&mut self) -> Option<u32> {
        let last_ns = |in_flight: &InFlight| in_flight.end_ns() + CATCH_UP.as_nanos() as u64;
        if self.in_flight.now_ns() >= last_ns(&self.in_flight) {
            return None;
        }
        loop {
            if let Some(slot) = self.free.pop() {
                return Some(slot);
            }
            self.in_flight.take_free(&mut self.free);
            if self.free.is_empty() {
                if self.in_flight.now_ns() >= last_ns(&self.in_flight) {
                    return None;
                }
                self.in_flight.await_free(FULL);
            }
        }
    }

    /// Counts what was due and will not be sent.
    fn give_up(mut self, first_due_ns: u64) -> PacerStats {
        let mut due_ns = first_due_ns;
        while due_ns < self.in_flight.end_ns() {
            if due_ns >= self.in_flight.warm_up_ns() {
                self.paced.due += 1;
                self.paced.unsent += 1;
            }
            due_ns = self.in_flight.next_due_ns(&mut self.schedule);
        }
        self.paced
    }
}
