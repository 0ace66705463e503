//! What clients do at a later time: give up a request, retry, or end their think time.
//!
//! In real time a thread of its own calls [`Timers::run`]. A simulation calls [`Timers::fire`] at
//! the instant that [`Timers::next_ns`] names.

use super::Clock;
use parking_lot::{Condvar, Mutex};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// When a timer is due, and a number that orders those of one instant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timer(u64, u64);

pub struct Timers {
    clock: Clock,
    count: AtomicU64,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    actions: BTreeMap<Timer, Box<dyn FnOnce() + Send>>,
    /// The thread needs no wake-up for a timer that is due after this.
    sleeps_until_ns: u64,
    is_stopped: bool,
}

impl Timers {
    pub fn new(clock: Clock) -> Timers {
        let (count, state, changed) = Default::default();
        Timers { clock, count, state, changed }
    }

    /// A timer that is due so long from now. It does nothing until it is [set](Timers::set).
    pub fn after(&self, pause_us: u64) -> Timer {
        let due_ns = self.clock.now_ns().saturating_add(pause_us.saturating_mul(1_000));
        Timer(due_ns, self.count.fetch_add(1, Ordering::Relaxed))
    }

    pub fn set(&self, timer: Timer, action: impl FnOnce() + Send + 'static) {
        let mut state = self.state.lock();
        if !state.is_stopped {
            state.actions.insert(timer, Box::new(action));
        }
        if timer.0 < state.sleeps_until_ns {
            self.changed.notify_one();
        }
    }

    /// False if it has fired already.
    pub fn cancel(&self, timer: Timer) -> bool {
        let action = self.state.lock().actions.remove(&timer);
        action.is_some()
    }

    pub fn next_ns(&self) -> Option<u64> {
        self.state.lock().actions.first_key_value().map(|(timer, _)| timer.0)
    }

    /// Carries out what is due.
    pub fn fire(&self) {
        let take_due = || {
            let mut state = self.state.lock();
            let first = state.actions.first_entry();
            first.filter(|it| it.key().0 <= self.clock.now_ns()).map(|it| it.remove())
        };
        std::iter::from_fn(take_due).for_each(|action| action());
    }

    /// Fires each timer when it is due, until [`Timers::stop`].
    pub fn run(&self) {
        quorate_platform::set_timer_slack(super::pacer::SLACK_NS);
        loop {
            self.fire();
            let mut state = self.state.lock();
            if state.is_stopped {
                return;
            }
            let now_ns = self.clock.now_ns();
            let next_ns = state.actions.first_key_value().map_or(u64::MAX, |(timer, _)| timer.0);
            state.sleeps_until_ns = next_ns;
            self.changed.wait_for(&mut state, Duration::from_nanos(next_ns.saturating_sub(now_ns)));
            state.sleeps_until_ns = 0;
        }
    }

    /// Drops all timers, and any that are set later.
    pub fn stop(&self) {
        let stopped = State { is_stopped: true, ..State::default() };
        let _dropped_without_the_lock = std::mem::replace(&mut *self.state.lock(), stopped);
        self.changed.notify_one();
    }
}
