//! A timer wheel. It tells when a request has to be checked. So there is no need for a timer for
//! each request.
//!
//! See Varghese and Lauck, "Hashed and Hierarchical Timing Wheels", 1987, scheme 6. Time is divided
//! into ticks, and each tick has a slot with the ids of requests. After the last slot, the wheel
//! begins again with the first. So a slot may also have ids whose time comes in a later turn. The
//! caller checks this, and also ignores the ids of requests that have ended.

use quorate_config::Timing;

/// The longest tick, in microseconds. A deadline is noticed up to two ticks late.
pub(crate) const TICK_US: u64 = 5_000;
/// The number of slots. A turn of the wheel takes up to 5.12 s.
const SLOTS: usize = 1_024;

#[derive(Debug)]
pub(crate) struct Wheel {
    slots: Vec<Vec<u64>>,
    /// A tenth of the shortest timeout at most, so that two short ones have different effects.
    tick_us: u64,
    /// The first tick that was not checked yet.
    next_tick: u64,
    /// The first tick with an id.
    first: Option<u64>,
}

impl Wheel {
    pub fn new(now_us: u64, timing: &Timing) -> Self {
        let shortest_ms = timing.hedge_ms.min(timing.read_timeout_ms).min(timing.write_timeout_ms);
        let tick_us = (u64::from(shortest_ms) * 100).clamp(100, TICK_US);
        Wheel { slots: vec![Vec::new(); SLOTS], tick_us, next_tick: now_us / tick_us, first: None }
    }

    /// Adds an id. It will be returned after the time `at_us`.
    pub fn insert(&mut self, id: u64, at_us: u64) {
        let tick = (at_us / self.tick_us + 1).max(self.next_tick);
        self.slots[tick as usize % SLOTS].push(id);
        self.first = Some(self.first.map_or(tick, |first| first.min(tick)));
    }

    /// When `take_due` has to be called. None: there is no id.
    pub fn next_us(&self) -> Option<u64> {
        self.first.map(|tick| tick * self.tick_us)
    }

    /// Drops the ids of requests that have ended, up to the first one that is open.
    pub fn drop_ended(&mut self, is_open: impl Fn(u64) -> bool) {
        let mut turn = self.next_tick..self.next_tick + SLOTS as u64;
        self.first = turn.find(|tick| {
            let slot = &mut self.slots[*tick as usize % SLOTS];
            slot.retain(|id| is_open(*id));
            !slot.is_empty()
        });
    }

    /// Moves the ids of all ticks up to now to `due`. If the time of an id has not come yet, the
    /// caller must insert it again.
    pub fn take_due(&mut self, now_us: u64, due: &mut Vec<u64>) {
        let last = now_us / self.tick_us;
        let first = self.next_tick.max((last + 1).saturating_sub(SLOTS as u64));
        for tick in first..=last {
            due.append(&mut self.slots[tick as usize % SLOTS]);
        }
        self.next_tick = self.next_tick.max(last + 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn take(wheel: &mut Wheel, now_us: u64) -> Vec<u64> {
        let mut due = Vec::new();
        wheel.take_due(now_us, &mut due);
        due
    }

    #[test]
    fn an_id_is_seen_after_its_time_and_within_two_ticks() {
        let mut wheel = Wheel::new(1_000_000, &Timing::default());
        wheel.insert(1, 1_010_000);
        assert!(take(&mut wheel, 1_010_000).is_empty());
        assert_eq!(take(&mut wheel, 1_010_000 + 2 * TICK_US), [1]);
        assert!(take(&mut wheel, 9_000_000).is_empty());
    }

    #[test]
    fn the_next_look_is_at_the_first_id_that_is_open() {
        let mut wheel = Wheel::new(0, &Timing::default());
        assert_eq!(wheel.next_us(), None);
        for id in [3, 1, 2] {
            wheel.insert(id, id * 10 * TICK_US);
        }
        assert_eq!(wheel.next_us(), Some(11 * TICK_US));
        wheel.drop_ended(|id| id == 3);
        assert_eq!(wheel.next_us(), Some(31 * TICK_US));
        assert_eq!(take(&mut wheel, 31 * TICK_US), [3]);
        wheel.drop_ended(|_| true);
        assert_eq!(wheel.next_us(), None);
    }

    #[test]
    fn nothing_is_missed_over_a_long_pause() {
        let mut wheel = Wheel::new(0, &Timing::default());
        for id in 0..2_000 {
            wheel.insert(id, id * TICK_US / 2);
        }
        let mut seen = take(&mut wheel, 3_600_000_000);
        seen.sort_unstable();
        assert_eq!(seen, (0..2_000).collect::<Vec<_>>());
    }

    #[test]
    fn what_is_already_past_is_seen_at_the_next_look() {
        let mut wheel = Wheel::new(0, &Timing::default());
        take(&mut wheel, 1_000_000);
        wheel.insert(1, 10);
        assert_eq!(take(&mut wheel, 1_000_000 + TICK_US), [1]);
    }
}
