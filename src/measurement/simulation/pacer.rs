//! Sends the operations of open loops at their scheduled instants of virtual time.

use super::harness::{Harness, Interrupted};
use crate::generator::groups::{Group, Groups};
use crate::generator::{CATCH_UP, InFlight, PacerStats};
use quorate_workloads::Schedule;
use std::sync::Arc;

/// How often a free slot is looked for when all are in use.
const FULL_US: u64 = 200;

/// The schedules of all groups of clients. A closed loop only has to be started.
pub struct Pacer(Vec<Lane>);

/// The schedule of one group.
struct Lane {
    in_flight: Arc<InFlight>,
    schedule: Option<Schedule>,
    origin_us: u64,
    /// The intended start of the next operation, in microseconds since `origin_us`.
    due_us: u64,
    /// When to look for a free slot again.
    full_until_us: u64,
    free: Vec<u32>,
    paced: PacerStats,
}

impl Pacer {
    /// Starts a load. `origin_us` is the present instant.
    pub fn start(groups: &mut Groups, origin_us: u64) -> Pacer {
        let lane = |group: &mut Group| {
            let (in_flight, schedule) = (Arc::clone(&group.in_flight), group.schedule.take());
            if schedule.is_none() {
                in_flight.start_closed_loop();
            }
            let (due_us, full_until_us, free, paced) = Default::default();
            let mut it =
                Lane { in_flight, schedule, origin_us, due_us, full_until_us, free, paced };
            it.draw();
            it
        };
        Pacer(groups.all.iter_mut().map(lane).collect())
    }

    /// Advances to `until_us`, and sends the operations that are due before that instant.
    pub fn run_to(&mut self, harness: &mut Harness, until_us: u64) -> Result<(), Interrupted> {
        self.send(harness, until_us, until_us)?;
        harness.run_to(until_us)
    }

    /// After the measured phase: for a while sends the operations that found no free slot in it,
    /// and counts the rest as unsent.
    pub fn catch_up(&mut self, harness: &mut Harness, end_us: u64) -> Result<(), Interrupted> {
        self.send(harness, end_us, end_us + CATCH_UP.as_micros() as u64)?;
        for lane in &mut self.0 {
            while lane.due_at_us() < end_us {
                let measured = lane.due_us * 1_000 >= lane.in_flight.warm_up_ns();
                lane.paced.due += u64::from(measured);
                lane.paced.unsent += u64::from(measured);
                lane.draw();
            }
        }
        Ok(())
    }

    /// How well each group has kept its schedule.
    pub fn paced(self) -> Vec<PacerStats> {
        self.0.into_iter().map(|it| it.paced).collect()
    }

    /// Sends what is due before `due_before_us`; waits for free slots until `limit_us`.
    fn send(
        &mut self,
        harness: &mut Harness,
        due_before_us: u64,
        limit_us: u64,
    ) -> Result<(), Interrupted> {
        self.0.iter_mut().for_each(|it| it.full_until_us = 0);
        let is_due = |it: &&mut Lane| it.due_at_us() < due_before_us && it.ready_us() <= limit_us;
        while let Some(lane) = self.0.iter_mut().filter(is_due).min_by_key(|it| it.ready_us()) {
            harness.run_to(lane.ready_us())?;
            if lane.free.is_empty() {
                lane.in_flight.take_free(&mut lane.free);
            }
            let now_us = harness.world.now_us();
            match lane.free.pop() {
                Some(slot) => lane.launch(slot),
                None if now_us >= limit_us => lane.full_until_us = u64::MAX,
                None => lane.full_until_us = (now_us + FULL_US).min(limit_us),
            }
        }
        Ok(())
    }
}

impl Lane {
    fn draw(&mut self) {
        self.due_us =
            self.schedule.as_mut().map_or(u64::MAX, |all| self.in_flight.next_due_ns(all) / 1_000);
    }

    /// When the next operation is due.
    fn due_at_us(&self) -> u64 {
        self.origin_us.saturating_add(self.due_us)
    }

    /// When to try to send it.
    fn ready_us(&self) -> u64 {
        self.due_at_us().max(self.full_until_us)
    }

    fn launch(&mut self, slot: u32) {
        let intended_ns = self.due_us * 1_000;
        let sent_ns = self.in_flight.send_next(slot, intended_ns);
        if intended_ns >= self.in_flight.warm_up_ns() {
            self.paced.sent(intended_ns, sent_ns);
        }
        self.draw();
    }
}
