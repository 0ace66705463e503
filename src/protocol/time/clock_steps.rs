//! By how much this node's wall clock may be ahead of the time that has really passed.
//!
//! A forward step may be a mistake, or the end of a freeze. So may the time between two boots. A
//! step counts as passed time once a peer has confirmed it, or once it has lasted a grace in which
//! no peer has contradicted it. Until then it ends no value that was written before it:
//!
//! ```text
//!   expiry:  ── final ──┤── hidden ──┤── live ────────┤── live ──►
//!            wall clock less   less what a peer    wall clock
//!            all steps         has contradicted
//! ```

use crate::{Effect, Now};
use quorate_api::Message;
use quorate_api::peer::{AskTime, Time};
use quorate_strategies::NodeId;

/// Smaller steps are noise, and so are smaller differences between two clocks.
const LEAST_US: u64 = 100_000;
/// An answer that has taken longer says too little about the time of its question.
const ROUND_TRIP_US: u64 = 500_000;
/// The pause between two questions doubles up to this.
const MOST_PAUSE_US: u64 = 60_000_000;
/// A clock that is wrong after a boot has usually been set by then. An hour of refused writes after
/// each night would do more harm than the rest.
const BOOT_US: u64 = 120_000_000;
/// The oldest of more steps are joined.
const MOST_STEPS: usize = 8;

/// What has become of a value with a TTL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Expiry {
    Live,
    /// It has expired only if a step was right. While it `is_guarded`, no write may build on that.
    Hidden {
        is_guarded: bool,
    },
    Final,
}

struct Step {
    /// What the wall clock showed after it.
    to_us: u64,
    size_us: u64,
    /// The monotonic time from which it has lasted.
    since_us: u64,
    is_boot: bool,
}

#[derive(Default)]
pub(crate) struct ClockSteps {
    /// Oldest first.
    all: Vec<Step>,
    /// By so much a peer's clock is behind this one.
    lead_us: u64,
    /// The monotonic time of the latest step in either direction.
    moved_us: u64,
    ask_at_us: u64,
    pause_us: u64,
}

impl ClockSteps {
    pub fn total_us(&self) -> u64 {
        self.all.iter().map(|it| it.size_us).sum()
    }

    pub fn forward(&mut self, now: Now, size_us: u64) {
        self.add(now, size_us, false);
    }

    /// The machine was off for so long, if its clock is right.
    pub fn booted(&mut self, now: Now, size_us: u64) {
        self.add(now, size_us, true);
    }

    fn add(&mut self, now: Now, size_us: u64, is_boot: bool) {
        if size_us < LEAST_US {
            return;
        }
        if self.all.len() == MOST_STEPS {
            self.all[0].size_us += self.all.remove(0).size_us;
        }
        self.all.push(Step { to_us: now.wall_us, size_us, since_us: now.mono_us, is_boot });
        (self.moved_us, self.ask_at_us, self.pause_us) = (now.mono_us, 0, LEAST_US);
    }

    /// Undoes the latest steps.
    pub fn back(&mut self, now: Now, mut size_us: u64) {
        (self.lead_us, self.moved_us) = (self.lead_us.saturating_sub(size_us), now.mono_us);
        for step in self.all.iter_mut().rev() {
            let undone_us = step.size_us.min(size_us);
            (step.size_us, size_us) = (step.size_us - undone_us, size_us - undone_us);
            step.to_us = step.to_us.saturating_sub(undone_us);
        }
        self.forget(|it| it.size_us < LEAST_US);
    }

    /// The clock is known to be fast, so its steps have not lasted.
    pub fn contradict(&mut self, now: Now) {
        self.all.iter_mut().for_each(|it| it.since_us = now.mono_us);
    }

    pub fn outlast(&mut self, now: Now, grace_us: u64) {
        self.forget(|it| now.mono_us >= it.since_us + grace_us);
    }

    fn forget(&mut self, is_over: impl Fn(&Step) -> bool) {
        self.all.retain(|it| !is_over(it));
        self.lead_us = self.lead_us.min(self.total_us());
    }

    /// Asks these peers for their time, if that is due. It does so several times in a grace.
    pub fn ask(
        &mut self,
        (now, grace_us): (Now, u64),
        peers: impl Iterator<Item = NodeId>,
        out: &mut Vec<Effect>,
    ) {
        if self.all.is_empty() || now.mono_us < self.ask_at_us {
            return;
        }
        let (question, before) = (AskTime { asked_us: now.mono_us }, out.len());
        out.extend(peers.map(|to| Effect::Send { to, message: Message::AskTime(question) }));
        if out.len() > before {
            self.ask_at_us = now.mono_us + self.pause_us;
            self.pause_us = (2 * self.pause_us).min(MOST_PAUSE_US).min(grace_us / 4);
        }
    }

    pub fn answer(&self, now: Now, AskTime { asked_us }: AskTime) -> Time {
        Time { asked_us, wall_us: now.wall_us, steps_us: self.total_us() }
    }

    /// This clock is no further ahead than of the peer's without its steps.
    pub fn answered(&mut self, now: Now, Time { asked_us, wall_us, steps_us }: Time) {
        let took_us = now.mono_us.checked_sub(asked_us).filter(|us| *us <= ROUND_TRIP_US);
        let Some(took_us) = took_us.filter(|_| asked_us >= self.moved_us) else { return };
        let own_us = now.wall_us.saturating_sub(took_us);
        let most_us = own_us.saturating_add(steps_us).saturating_sub(wall_us);
        let mut confirmed_us = self.total_us().saturating_sub(most_us);
        for step in &mut self.all {
            let part_us = step.size_us.min(confirmed_us);
            (step.size_us, confirmed_us) = (step.size_us - part_us, confirmed_us - part_us);
        }
        if let Some(lead_us) = own_us.checked_sub(wall_us).filter(|us| *us >= LEAST_US) {
            self.lead_us = self.lead_us.max(lead_us);
            self.contradict(now);
        }
        self.forget(|it| it.size_us < LEAST_US);
    }

    /// Of a value that was written, and expires, at these times. It lasts through its last
    /// millisecond, since its start was rounded down.
    #[inline]
    pub fn expiry(&self, now: Now, written_us: u64, expires_at_ms: u64) -> Expiry {
        let is_past = |less_us| expires_at_ms < now.wall_us.saturating_sub(less_us) / 1_000;
        if !is_past(0) {
            return Expiry::Live;
        }
        let skipped = |it: &Step| it.size_us.min(it.to_us.saturating_sub(written_us));
        let guards = |it: &&Step| !it.is_boot || now.mono_us < it.since_us + BOOT_US;
        let skipped_us: u64 = self.all.iter().map(skipped).sum();
        let is_refuted = self.lead_us > 0 && skipped_us <= self.lead_us + LEAST_US;
        if is_past(skipped_us) {
            Expiry::Final
        } else if !is_refuted && is_past(self.lead_us) {
            Expiry::Hidden {
                is_guarded: !is_past(self.all.iter().filter(guards).map(skipped).sum()),
            }
        } else {
            Expiry::Live
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Expiry::{Final, Live};
    use super::*;

    const S: u64 = 1_000_000;
    const HIDDEN: Expiry = Expiry::Hidden { is_guarded: true };

    fn at(mono_s: u64, wall_s: u64) -> Now {
        Now { mono_us: mono_s * S, wall_us: wall_s * S }
    }

    /// The clock has stepped from 101 s to 110 s.
    fn stepped() -> ClockSteps {
        let mut steps = ClockSteps::default();
        steps.forward(at(1, 110), 9 * S);
        steps
    }

    /// Of a lease from 100 s to 108 s.
    fn lease(steps: &ClockSteps, now: Now) -> Expiry {
        steps.expiry(now, 100 * S, 108_000)
    }

    #[test]
    fn a_step_hides_earlier_values_until_their_time_has_passed() {
        let mut steps = stepped();
        assert_eq!([at(1, 110), at(9, 118)].map(|it| lease(&steps, it)), [HIDDEN, Final]);
        assert_eq!(steps.expiry(at(3, 112), 110 * S, 111_000), Final, "a later value");
        steps.back(at(2, 102), 9 * S);
        assert_eq!((lease(&steps, at(2, 102)), steps.total_us()), (Live, 0));
    }

    #[test]
    fn only_a_prompt_answer_of_a_steady_peer_decides() {
        let after = |asked_s: u64, wall_s: u64, steps_s: u64| {
            let (mut steps, now) = (stepped(), at(2, 111));
            let (asked_us, wall_us, steps_us) = (asked_s * S, wall_s * S, steps_s * S);
            steps.answered(now, Time { asked_us, wall_us, steps_us });
            lease(&steps, now)
        };
        assert_eq!([after(2, 111, 0), after(2, 102, 0)], [Final, Live]);
        assert_eq!([after(2, 111, 9), after(1, 111, 0)], [HIDDEN, HIDDEN]);
    }

    #[test]
    fn a_step_counts_once_nobody_has_contradicted_it_for_a_grace() {
        let mut steps = stepped();
        steps.contradict(at(3, 112));
        let totals = [6, 7].map(|mono_s| {
            steps.outlast(at(mono_s, 109 + mono_s), 4 * S);
            steps.total_us()
        });
        assert_eq!(totals, [9 * S, 0]);
    }

    #[test]
    fn a_boot_holds_writes_back_for_two_minutes_and_hides_values_for_longer() {
        let mut steps = ClockSteps::default();
        steps.booted(at(0, 9_000), 8_900 * S);
        let after = |mono_s| steps.expiry(at(mono_s, 9_000 + mono_s), 100 * S, 3_700_000);
        assert_eq!([119, 120].map(after), [HIDDEN, Expiry::Hidden { is_guarded: false }]);
    }

    #[test]
    fn a_value_that_was_written_just_before_a_boot_does_not_outlive_its_time() {
        let (mut steps, now) = (ClockSteps::default(), Now { mono_us: 0, wall_us: 150_000 });
        steps.booted(now, 150_000);
        assert_eq!(steps.expiry(now, 60_000, 70), HIDDEN);
    }

    #[test]
    fn many_steps_lose_nothing() {
        let mut steps = ClockSteps::default();
        (1..=20).for_each(|it| steps.forward(at(it, 100 + 2 * it), S));
        assert_eq!((steps.all.len(), steps.total_us()), (MOST_STEPS, 20 * S));
    }
}
